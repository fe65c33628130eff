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

{{/* The release's running Deployment of the api role, as JSON. Empty in a new release, and in a dry run. */}}
{{- define "quorate.running" -}}
{{ with lookup "apps/v1" "Deployment" .Release.Namespace (printf "%s-api" (include "quorate.name" .)) }}{{ toJson .spec }}{{ end }}
{{- end }}

{{/* A new release with `domain` gets built-in discovery. An upgrade keeps what the release has. */}}
{{- define "quorate.derivesDiscovery" -}}
{{- if and .Values.domain (not (hasKey (.Values.settings | default dict) "EMBEDDED_DISCOVERY_URL")) }}
{{- $running := include "quorate.running" . }}
{{- if or (not $running) (contains (printf "\"name\":\"EMBEDDED_DISCOVERY_URL\",\"value\":\"https://discovery.%s/\"" .Values.domain) $running) }}true{{ end }}
{{- end }}
{{- end }}

{{/* The settings, with those that `domain` derives, as JSON. */}}
{{- define "quorate.settings" -}}
{{- $settings := dict }}
{{- with .Values.domain }}
{{- $settings = dict "PUBLIC_URL" (print "https://" .) "KUBE_GATEWAY_ADDRESS" (print "kube." . ":8443") "CLUSTER_DOMAIN" .
  "LINK_URL" (print "https://machines." .) "TALOS_PROXY_ADDRESS" (print "machines." . ":50000") "PROVIDER_NAMES" (print "machines." .) }}
{{- if include "quorate.derivesDiscovery" $ }}{{ $_ := set $settings "EMBEDDED_DISCOVERY_URL" (print "https://discovery." . "/") }}{{ end }}
{{- end }}
{{- range $name, $value := .Values.settings }}{{ $_ := set $settings $name $value }}{{ end }}
{{- /* YAML reads an unquoted `off` as false. */}}
{{- if kindIs "bool" $settings.BACKUPS }}{{ $_ := set $settings "BACKUPS" (ternary "on" "off" $settings.BACKUPS) }}{{ end }}
{{- toJson $settings }}
{{- end }}

{{- define "quorate.issuer" -}}
{{ dig "issuerRef" "name" "" (.Values.certManager | default dict) }}
{{- end }}

{{/* The enabled roles with their values, ports and certificates, as JSON. */}}
{{- define "quorate.roles" -}}
{{- $settings := include "quorate.settings" . | fromJson }}
{{- $urls := dict "link" $settings.LINK_URL "discovery" $settings.EMBEDDED_DISCOVERY_URL }}
{{- $ports := dict "api" 8080 "providers" 8081 "worker" 0 "kube-gateway" 8443 "talos-proxy" 50000 }}
{{- if $urls.link }}{{ $_ := set $ports "link" 8090 }}{{ end }}
{{- if $urls.discovery }}{{ $_ := set $ports "discovery" 8093 }}{{ end }}
{{- $roles := dict }}
{{- range $name, $port := $ports }}
{{- $url := get $urls $name }}
{{- $role := mergeOverwrite (deepCopy $.Values.defaults) (get $.Values.roles $name | default dict) (dict "port" $port "servicePort" $port "url" $url) }}
{{- if and (hasPrefix "https:" $url) (not $role.tlsSecret) (include "quorate.issuer" $) }}
{{- $role = merge (dict "tlsSecret" (printf "%s-%s-tls" (include "quorate.name" $) $name) "requestsCertificate" true) $role }}
{{- end }}
{{- if and $url $role.tlsSecret }}
{{- /* Machines dial the port of the role's URL, unless a proxy terminates TLS. */}}
{{- $_ := set $role "servicePort" (regexFind ":[0-9]+$" (urlParse $url).host | trimPrefix ":" | default "443" | int) }}
{{- else if and $url (eq $name "link") (not $.Values.settings.LINK_URL) }}
{{- fail "domain turns on linking, which needs a certificate: set certManager.issuerRef or roles.link.tlsSecret" }}
{{- end }}
{{- $_ := set $role "hasStandby" (and (eq $name "link") (gt (int $role.replicas) 1)) }}
{{- $_ := set $roles $name $role }}
{{- end }}
{{- if and (include "quorate.derivesDiscovery" .) (not $roles.discovery.tlsSecret) }}
{{- fail "domain turns on built-in discovery, which needs a certificate: set certManager.issuerRef or roles.discovery.tlsSecret. To use the public service, set settings.EMBEDDED_DISCOVERY_URL to ''" }}
{{- end }}
{{- toJson $roles }}
{{- end }}

{{/* An upgrade keeps the number of ports that the release has. A dry run cannot read it, and assumes that of chart 0.2.0. */}}
{{- define "quorate.clusterPortCount" -}}
{{- $count := .Values.clusterPorts.count }}
{{- if not (kindIs "invalid" $count) }}{{ int $count }}
{{- else if not .Release.IsUpgrade }}{{ if .Values.domain }}0{{ else }}40{{ end }}
{{- else }}
{{- with lookup "v1" "Service" .Release.Namespace (printf "%s-kube-gateway" (include "quorate.name" .)) }}
{{- regexFindAll "\"name\":\"cluster-" (toJson .spec.ports) -1 | len }}
{{- else }}
{{- /* After a failed first install, Helm upgrades a release that has no Service yet. */}}
{{- if not (lookup "v1" "Secret" .Release.Namespace .Values.existingSecret) }}100{{ else if .Values.domain }}0{{ else }}40{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.lastClusterPort" -}}
{{ add .Values.clusterPorts.first (include "quorate.clusterPortCount" .) -1 }}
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
{{- if contains "@" (get (first .) "OUTBOUND_PROXY" | toString) }}
{{- fail "settings.OUTBOUND_PROXY has a password; move it to existingSecret" }}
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

{{/* Takes (list $ part), where the part is env, mount or volume. Continues that list with the entry for extraCa. */}}
{{- define "quorate.extraCa" -}}
{{- $ca := (first .).Values.extraCa | default dict }}
{{- if not $ca.configMap }}
{{- else if eq (last .) "env" -}}
- { name: NODE_EXTRA_CA_CERTS, value: /etc/quorate-ca/ca.crt }
{{- else if eq (last .) "mount" -}}
- { name: quorate-ca, mountPath: /etc/quorate-ca, readOnly: true }
{{- else -}}
- name: quorate-ca
  configMap: { name: {{ quote $ca.configMap }}, items: [{ key: {{ $ca.key | default "ca.crt" | quote }}, path: ca.crt }] }
{{- end }}
{{- end }}

{{/* Continues a YAML list. */}}
{{- define "quorate.items" -}}
{{ with . }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The Secret and key of an agent's join token, as JSON. Takes the root and the agent's values. */}}
{{- define "quorate.joinToken" -}}
{{- $token := (last .).joinToken | default dict }}
{{- dict "name" ($token.name | default (first .).Values.migration.existingSecret) "key" ($token.key | default "HIDDEN_PROVIDER_JOIN_TOKEN") | toJson }}
{{- end }}
