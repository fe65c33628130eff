{{- $prefix := include "quorate.name" . }}
{{- range $name, $agent := .Values.proxmoxAgents }}
{{- $id := list $ (print "proxmox-" $name) }}
{{- $env := dict "AGENT_PROVIDER" "proxmox" "AGENT_NAME" (last $id) "AGENT_SITE" $name "AGENT_STATE_DIR" "/var/lib/quorate/agent"
  "AGENT_ENDPOINT" (printf "%s-providers.%s.svc:8081" $prefix $.Release.Namespace) }}
{{- $defaults := pick $.Values.settings "IMAGE_FACTORY_URL" "LOG_LEVEL" }}
{{- $_ := set $defaults "AGENT_CA_URL" (printf "http://%s-api.%s.svc:8080/api/v1/provider-ca" $prefix $.Release.Namespace) }}
{{- $token := include "quorate.joinToken" (list $ $agent) | fromJson }}
---
# The agent keeps its certificate here, so that it does not need its join token again.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
  {{- with $agent.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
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
      annotations: {{ toJson $.Values.defaults.podAnnotations }}
    spec:
      {{- include "quorate.pod" (list $ $.Values.defaults) | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - command: [node, dist/agent/main.js]
          {{- include "quorate.container" $id | nindent 10 }}
          resources: {{ toJson $.Values.defaults.resources }}
          env:
            - name: AGENT_JOIN_TOKEN
              valueFrom:
                secretKeyRef: {{ toJson $token }}
            - name: PROXMOX_TOKEN
              valueFrom:
                secretKeyRef: {{ toJson $agent.apiToken }}
            {{- include "quorate.env" (list (mergeOverwrite $defaults $agent.settings) $env) | indent 12 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /var/lib/quorate }
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: state, persistentVolumeClaim: { claimName: {{ $prefix }}-{{ last $id }} } }
{{- end }}
