{{- $prefix := include "quorate.name" . }}
{{- range $name, $bridge := .Values.omniBridges }}
{{- $id := list $ (print "omni-" $name) }}
{{- $env := dict "AGENT_PROVIDER" "omni" "AGENT_NAME" $name "AGENT_SITE" $name "AGENT_STATE_DIR" "/tmp/agent"
  "AGENT_ENDPOINT" (printf "%s-providers.%s.svc:8081" $prefix $.Release.Namespace)
  "OMNI_TEMPLATE_FILE" "/etc/quorate/template.yaml" }}
{{- $defaults := pick $.Values.settings "IMAGE_FACTORY_URL" "LOG_LEVEL" "OUTBOUND_PROXY" "OUTBOUND_NO_PROXY" }}
{{- $_ := set $defaults "AGENT_CA_URL" (printf "http://%s-api.%s.svc:8080/api/v1/provider-ca" $prefix $.Release.Namespace) }}
{{- $_ := set $defaults "OMNI_PROVIDER_COMMAND" "omni-provider --config-file=/omni/config.yaml --id={id}" }}
{{- $settings := mergeOverwrite $defaults ($bridge.settings | default dict) }}
{{- $token := include "quorate.joinToken" (list $ $bridge) | fromJson }}
{{- $container := include "quorate.container" $id | fromYaml }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
data:
  template.yaml: {{ toYaml $bridge.template | quote }}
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
      annotations: {{ merge (dict "checksum/template" (toJson $bridge.template | sha256sum)) $.Values.defaults.podAnnotations | toJson }}
    spec:
      {{- include "quorate.pod" (list $ $.Values.defaults) | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - command: [node, dist/agent/main.js]
          {{- set $container "image" $bridge.image | toYaml | nindent 10 }}
          resources: {{ toJson $.Values.defaults.resources }}
          env:
            - name: AGENT_JOIN_TOKEN
              valueFrom:
                secretKeyRef: {{ toJson $token }}
            {{- range list "OUTBOUND_PROXY" "OUTBOUND_NO_PROXY" }}
            {{- if not (hasKey $settings .) }}
            - name: {{ . }}
              valueFrom: { secretKeyRef: { name: {{ quote $.Values.existingSecret }}, key: {{ . }}, optional: true } }
            {{- end }}
            {{- end }}
            {{- include "quorate.extraCa" (list $ "env") | nindent 12 }}
            {{- include "quorate.env" (list $settings $env) | indent 12 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: template, mountPath: /etc/quorate }
            - { name: config, mountPath: /omni }
            {{- include "quorate.extraCa" (list $ "mount") | nindent 12 }}
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: template, configMap: { name: {{ $prefix }}-{{ last $id }} } }
        - { name: config, secret: { secretName: {{ quote $bridge.configSecret }} } }
        {{- include "quorate.extraCa" (list $ "volume") | nindent 8 }}
{{- end }}
