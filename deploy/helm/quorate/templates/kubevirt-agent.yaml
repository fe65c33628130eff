{{- if .Values.kubevirt.enabled }}
{{- $agent := .Values.kubevirt }}
{{- $id := list $ "kubevirt" }}
{{- $token := include "quorate.joinToken" (list $ $agent) | fromJson }}
{{- $prefix := include "quorate.name" . }}
{{- if eq $agent.namespace .Release.Namespace }}
{{- fail "kubevirt.namespace must differ from the release's namespace, because the agent manages Secrets and policies there" }}
{{- end }}
{{- $env := dict "AGENT_PROVIDER" "kubevirt" "AGENT_NAME" $agent.site "AGENT_SITE" $agent.site "AGENT_STATE_DIR" "/tmp/agent"
  "AGENT_ENDPOINT" (printf "%s-providers.%s.svc:8081" $prefix .Release.Namespace)
  "KUBEVIRT_NAMESPACE" $agent.namespace "KUBEVIRT_TRUSTED_NAMESPACE" .Release.Namespace }}
{{- $defaults := pick .Values.settings "IMAGE_FACTORY_URL" "LOG_LEVEL" }}
{{- $_ := set $defaults "AGENT_CA_URL" (printf "http://%s-api.%s.svc:8080/api/v1/provider-ca" $prefix .Release.Namespace) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $prefix }}-kubevirt, namespace: {{ quote $agent.namespace }} }
rules:
  - { apiGroups: [kubevirt.io], resources: [virtualmachines], verbs: [get, list, create, patch, delete] }
  - { apiGroups: [kubevirt.io], resources: [virtualmachineinstances], verbs: [get, list, delete] }
  - { apiGroups: [cdi.kubevirt.io], resources: [datavolumes], verbs: [get, list, create, patch, delete] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, delete] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [create, patch, delete] }
  - { apiGroups: [""], resources: [secrets], verbs: [create, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $prefix }}-kubevirt, namespace: {{ quote $agent.namespace }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $prefix }}-kubevirt }
subjects:
  - { kind: ServiceAccount, name: {{ $prefix }}-kubevirt, namespace: {{ quote .Release.Namespace }} }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- include "quorate.selector" $id | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.selector" $id | nindent 8 }}
      annotations: {{ toJson .Values.defaults.podAnnotations }}
    spec:
      {{- include "quorate.pod" (list $ .Values.defaults) | nindent 6 }}
      serviceAccountName: {{ $prefix }}-kubevirt
      containers:
        - command: [node, dist/agent/main.js]
          {{- include "quorate.container" $id | nindent 10 }}
          resources: {{ toJson .Values.defaults.resources }}
          env:
            - name: AGENT_JOIN_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ quote $token.name }}
                  key: {{ quote $token.key }}
            {{- include "quorate.env" (list (mergeOverwrite $defaults $agent.settings) $env) | indent 12 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
{{- end }}
