{{- define "quorate.name" -}}
{{ ternary .Release.Name (printf "%s-quorate" .Release.Name) (contains "quorate" .Release.Name) | trunc 48 | trimSuffix "-" }}
{{- end }}

{{/* Both take (list $ component). */}}
{{- define "quorate.selector" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
{{- with last . }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- end }}

{{- define "quorate.metadata" -}}
name: {{ include "quorate.name" (first .) }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "quorate.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
{{- end }}

{{/* The enabled roles with their values and public port, as JSON. */}}
{{- define "quorate.roles" -}}
{{- $ports := dict "api" 8080 "providers" 8081 "worker" 0 "kube-gateway" 8443 "talos-proxy" 50000 }}
{{- if .Values.settings.LINK_URL }}{{ $_ := set $ports "link" 8090 }}{{ end }}
{{- if .Values.settings.EMBEDDED_DISCOVERY_URL }}{{ $_ := set $ports "discovery" 8093 }}{{ end }}
{{- $roles := dict }}
{{- range $name, $port := $ports }}
{{- $_ := set $roles $name (mergeOverwrite (deepCopy $.Values.defaults) (get $.Values.roles $name | default dict) (dict "port" $port)) }}
{{- end }}
{{- toJson $roles }}
{{- end }}

{{- define "quorate.lastClusterPort" -}}
{{ add .Values.clusterPorts.first .Values.clusterPorts.count -1 }}
{{- end }}

{{/* Takes (list settings fixed). Services and policies depend on the fixed ones. */}}
{{- define "quorate.env" -}}
{{- $fixed := last . }}
{{- range $name, $_ := first . }}
{{- if hasKey $fixed $name }}{{ fail (printf "settings.%s is set by the chart; remove it" $name) }}{{ end }}
{{- if regexMatch "^(SECRETS_KEY(_SECOND)?|DATABASE_.*URL|.*_TOKEN|.*_TLS_KEY|.*_SECRET_ACCESS_KEY)$" $name }}
{{- fail (printf "settings.%s is secret; move it to existingSecret" $name) }}
{{- end }}
{{- end }}
{{- range $name, $value := merge (dict) $fixed (first .) }}
- name: {{ $name }}
  value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
{{- end }}
{{- end }}

{{/* Takes (list $ role-values). */}}
{{- define "quorate.pod" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson (first .).Values.image.pullSecrets }}
{{ pick (last .) "nodeSelector" "tolerations" "priorityClassName" | toYaml }}
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* Takes (list $ component). */}}
{{- define "quorate.container" -}}
{{- $root := first . -}}
name: {{ last . }}
image: "{{ $root.Values.image.repository }}:{{ $root.Values.image.tag | default $root.Chart.AppVersion }}"
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  {{- if eq (last .) "link" }}
  # Only root receives added capabilities.
  runAsNonRoot: false
  runAsUser: 0
  capabilities: { drop: [ALL], add: [NET_ADMIN] }
  {{- else }}
  capabilities: { drop: [ALL] }
  {{- end }}
{{- end }}

{{/* Continues a YAML list. */}}
{{- define "quorate.items" -}}
{{ with . }}{{ toYaml . }}{{ end }}
{{- end }}
