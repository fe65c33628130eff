{{- $wireguard := .Values.wireguardService | default dict }}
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
    {{- if and (eq $name "link") (not $wireguard.enabled) }}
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
{{- if $wireguard.enabled }}
{{- $address := required "wireguardService.enabled needs settings.LINK_WIREGUARD_ADDRESS, the HOST:PORT of that Service" .Values.settings.LINK_WIREGUARD_ADDRESS }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ "wireguard") | nindent 2 }}
  annotations: {{ $wireguard.annotations | default dict | toJson }}
spec:
  {{- with $wireguard.spec }}{{ toYaml . | nindent 2 }}{{ end }}
  selector: {{- include "quorate.selector" (list $ "link") | nindent 4 }}
  ports:
    - { name: wireguard, port: {{ regexFind "[0-9]+$" $address }}, targetPort: 50180, protocol: UDP }
{{- end }}
{{- end }}
