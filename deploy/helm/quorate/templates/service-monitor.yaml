{{- if .Values.serviceMonitor.enabled }}
{{- $id := list $ "metrics" }}
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "quorate.selector" (list $ "") | nindent 4 }}
    quorate.dev/server: "true"
  ports:
    - { name: http, port: 8080 }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "quorate.selector" $id | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ .Values.serviceMonitor.interval }}
      authorization:
        credentials: { name: {{ quote .Values.existingSecret }}, key: METRICS_TOKEN }
{{- end }}
