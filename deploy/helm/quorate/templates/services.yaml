{{- $settings := include "quorate.settings" . | fromJson }}
{{- $roles := include "quorate.roles" . | fromJson }}
{{- $wireguard := .Values.wireguardService | default dict }}
{{- range $name, $role := $roles }}
{{- if $role.port }}
{{- $spec := $role.service.spec }}
{{- /* These two roles need their clients' addresses. */}}
{{- $isBalanced := or (eq $name "kube-gateway") (and (eq $name "discovery") (include "quorate.derivesDiscovery" $)) }}
{{- if and $.Values.domain $isBalanced (not $spec) }}
{{- $spec = dict "type" "LoadBalancer" "externalTrafficPolicy" "Local" }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ $name) | nindent 2 }}
  annotations: {{ toJson $role.service.annotations }}
spec:
  {{- with $spec }}{{ toYaml . | nindent 2 }}{{ end }}
  selector:
    {{- include "quorate.selector" (list $ $name) | nindent 4 }}
    {{- if $role.hasStandby }}
    quorate.dev/serving: "true"
    {{- end }}
  ports:
    - { name: {{ $name }}, port: {{ $role.servicePort }}, targetPort: {{ $role.port }} }
    {{- if and (eq $name "link") (not $wireguard.enabled) }}
    - { name: wireguard, port: 50180, protocol: UDP }
    {{- else if eq $name "kube-gateway" }}
    {{- $advertised := regexFind "[0-9]+$" ($settings.KUBE_GATEWAY_ADDRESS | default "8443") }}
    {{- if ne $advertised "8443" }}
    - { name: advertised, port: {{ $advertised }}, targetPort: {{ $role.port }} }
    {{- end }}
    {{- range until (include "quorate.clusterPortCount" $ | int) }}
    - { name: cluster-{{ . }}, port: {{ add $.Values.clusterPorts.first . }} }
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- if .Values.domain }}
{{- $shared := .Values.machinesService | default dict }}
{{- if eq (dig "spec" "externalTrafficPolicy" "" $shared) "Local" }}
{{- fail "machinesService.spec.externalTrafficPolicy cannot be Local, because its roles run on different nodes; remove it" }}
{{- end }}
---
# One address for three roles. A named port leads only to the pods that declare it.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ "machines") | nindent 2 }}
  annotations: {{ $shared.annotations | default dict | toJson }}
spec:
  {{- merge (dict) ($shared.spec | default dict) (dict "type" "LoadBalancer") | toYaml | nindent 2 }}
  selector:
    {{- include "quorate.selector" (list $ "") | nindent 4 }}
    quorate.dev/serving: "true"
  ports:
    {{- range $name, $role := pick $roles "link" "providers" "talos-proxy" }}
    - { name: {{ $name }}, port: {{ $role.servicePort }}, targetPort: {{ $name }} }
    {{- end }}
    {{- if and $roles.link (not $wireguard.enabled) }}
    - { name: wireguard, port: 50180, targetPort: wireguard, protocol: UDP }
    {{- end }}
{{- end }}
{{- with $roles.link }}
{{- $selector := include "quorate.selector" (list $ "link") }}
{{- if .hasStandby }}{{ $selector = printf "%s\nquorate.dev/serving: \"true\"" $selector }}{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ "link-dialer") | nindent 2 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: dialer, port: 8091 }
{{- if $wireguard.enabled }}
{{- $address := required "wireguardService.enabled needs settings.LINK_WIREGUARD_ADDRESS, the HOST:PORT of that Service" $settings.LINK_WIREGUARD_ADDRESS }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ "wireguard") | nindent 2 }}
  annotations: {{ $wireguard.annotations | default dict | toJson }}
spec:
  {{- with $wireguard.spec }}{{ toYaml . | nindent 2 }}{{ end }}
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: wireguard, port: {{ regexFind "[0-9]+$" $address }}, targetPort: 50180, protocol: UDP }
{{- end }}
{{- end }}
