{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "quorate.metadata" (list $ "default-deny") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" (list $ "") | nindent 6 }}
  policyTypes: [Ingress]
{{- range $name, $role := include "quorate.roles" . | fromJson }}
{{- $release := dict "podSelector" (dict "matchLabels" (include "quorate.selector" (list $ "") | fromYaml)) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "quorate.metadata" (list $ $name) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" (list $ $name) | nindent 6 }}
  policyTypes: [Ingress{{ if $.Values.networkPolicy.egress }}, Egress{{ end }}]
  {{- with $.Values.networkPolicy.egress }}
  {{- /* The active link replica labels its pod through the API server, which no selector can name. */}}
  {{- $apiServer := ternary (list (dict "ports" (list (dict "port" 443) (dict "port" 6443)))) list $role.hasStandby }}
  egress: {{ concat . (list (dict "to" (list $release))) $apiServer | toJson }}
  {{- end }}
  ingress:
    - from: [{{ toJson $release }}]
    {{- with $.Values.networkPolicy.metricsFrom }}
    - from: {{ toJson . }}
      ports: [{ port: 8080 }]
    {{- end }}
    {{- if $role.port }}
    - ports:
        - port: {{ $role.port }}
        {{- if eq $name "link" }}
        - { port: 50180, protocol: UDP }
        {{- else if and (eq $name "kube-gateway") (include "quorate.clusterPortCount" $ | int) }}
        - { port: {{ $.Values.clusterPorts.first }}, endPort: {{ include "quorate.lastClusterPort" $ }} }
        {{- end }}
      {{- with $role.allowFrom }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
