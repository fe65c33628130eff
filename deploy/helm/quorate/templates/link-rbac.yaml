{{- $link := get (include "quorate.roles" . | fromJson) "link" | default dict }}
{{- if $link.hasStandby }}
# The active link replica labels its pod. No other role has the service account's token.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "quorate.metadata" (list $ "link") | nindent 2 }}
rules:
  - { apiGroups: [''], resources: [pods], verbs: [list, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "quorate.metadata" (list $ "link") | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "quorate.name" . }}-link }
subjects:
  - { kind: ServiceAccount, name: {{ include "quorate.name" . }}-server, namespace: {{ quote .Release.Namespace }} }
{{- end }}
