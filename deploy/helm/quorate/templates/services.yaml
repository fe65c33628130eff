{{- range $name, $role := include "quorate.roles" . | fromJson }}
{{- if $role.port }}
{{- /* Machines dial the port of the role's URL, unless a proxy terminates TLS. */}}
{{- $port := $role.port }}
{{- if $role.tlsSecret }}
{{- $url := get $.Values.settings (ternary "LINK_URL" "EMBEDDED_DISCOVERY_URL" (eq $name "link")) }}
{{- $port = regexFind ":[0-9]+$" (urlParse $url).host | trimPrefix ":" | default 443 }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ $name) | nindent 2 }}
  annotations: {{ toJson $role.service.annotations }}
spec:
  {{- with $role.service.spec }}{{ toYaml . | nindent 2 }}{{ end }}
  selector: {{- include "quorate.selector" (list $ $name) | nindent 4 }}
  ports:
    - { name: {{ $name }}, port: {{ $port }}, targetPort: {{ $role.port }} }
    {{- if eq $name "link" }}
    - { name: wireguard, port: 50180, protocol: UDP }
    {{- else if eq $name "kube-gateway" }}
    {{- range until (int $.Values.clusterPorts.count) }}
    - { name: cluster-{{ . }}, port: {{ add $.Values.clusterPorts.first . }} }
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- if .Values.settings.LINK_URL }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ "link-dialer") | nindent 2 }}
spec:
  selector: {{- include "quorate.selector" (list $ "link") | nindent 4 }}
  ports:
    - { name: dialer, port: 8091 }
{{- end }}
