{{- if .Values.ingress.enabled }}
{{- $host := (required "ingress.enabled needs domain or settings.PUBLIC_URL" (include "quorate.settings" . | fromJson).PUBLIC_URL | urlParse).hostname }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "quorate.metadata" (list $ "api") | nindent 2 }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tlsSecret | default (and (include "quorate.issuer" .) (printf "%s-api-tls" (include "quorate.name" .))) }}
  tls:
    - { hosts: [{{ quote $host }}], secretName: {{ quote . }} }
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ include "quorate.name" . }}-api, port: { name: api } }
{{- end }}
