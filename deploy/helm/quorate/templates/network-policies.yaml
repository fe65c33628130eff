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
  egress: {{ append . (dict "to" (list $release)) | toJson }}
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
        {{- else if eq $name "kube-gateway" }}
        - { port: {{ $.Values.clusterPorts.first }}, endPort: {{ include "quorate.lastClusterPort" $ }} }
        {{- end }}
      {{- with $role.allowFrom }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
