{{- $settings := include "quorate.settings" . | fromJson }}
{{- $wanted := dict }}
{{- if and .Values.ingress.enabled (not .Values.ingress.tlsSecret) }}{{ $_ := set $wanted "api" $settings.PUBLIC_URL }}{{ end }}
{{- range $name, $role := include "quorate.roles" . | fromJson }}
{{- if $role.requestsCertificate }}{{ $_ := set $wanted $name $role.url }}{{ end }}
{{- end }}
{{- if include "quorate.issuer" . }}
{{- range $name, $url := $wanted }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "quorate.metadata" (list $ $name) | nindent 2 }}
spec:
  secretName: {{ include "quorate.name" $ }}-{{ $name }}-tls
  dnsNames: [{{ (urlParse $url).hostname | quote }}]
  issuerRef: {{ toJson $.Values.certManager.issuerRef }}
{{- end }}
{{- end }}
