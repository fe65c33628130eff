{{- $id := list $ "migrate" }}
{{- $keys := list "DATABASE_OWNER_URL" "OPERATOR_TOKEN" "HIDDEN_PROVIDER_JOIN_TOKEN" }}
{{- if .Values.migration.demoTenant }}{{ $keys = concat $keys (list "DEMO_TOKEN" "DEMO_PROVIDER_JOIN_TOKEN") }}{{ end }}
{{- if .Values.migration.setPasswords }}{{ $keys = concat $keys (list "QUORATE_APP_PASSWORD" "QUORATE_SYSTEM_PASSWORD") }}{{ end }}
{{- $restore := .Values.migration.restore | default dict }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # A repeated restore would hide the first error behind its own refusal.
  backoffLimit: {{ if $restore.enabled }}0{{ else }}3{{ end }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "quorate.selector" $id | nindent 8 }}
      annotations: {{ toJson .Values.defaults.podAnnotations }}
    spec:
      {{- include "quorate.pod" (list $ .Values.defaults) | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - command:
            - sh
            - -ec
            - |
              node bin/quorate-admin.mjs check-settings
              {{- if and (kindIs "invalid" .Values.clusterPorts.count) (not $restore.enabled) }}
              {{- /* A tool that only renders the chart cannot know how many ports the release has. */}}
              DATABASE_URL="$DATABASE_OWNER_URL" node tools/db.mjs ports {{ int .Values.clusterPorts.first }} {{ include "quorate.clusterPortCount" . }}
              {{- end }}
              DATABASE_URL="$DATABASE_OWNER_URL" node tools/db.mjs deploy
              {{- if .Values.migration.setPasswords }}
              DATABASE_URL="$DATABASE_OWNER_URL" node tools/db.mjs logins
              {{- end }}
              {{- if $restore.enabled }}
              node bin/quorate-admin.mjs platform restore "$@"
              {{- else }}
              {{- /* A tool that only renders the chart cannot know whether the installation is new. */}}
              node bin/quorate-admin.mjs check-install{{ if and (include "quorate.derivesDiscovery" .) (not (include "quorate.running" .)) }} --derived-discovery{{ end }}
              {{- end }}
              node dist/app/seed.js
            - sh
            {{- include "quorate.items" $restore.args | nindent 12 }}
          {{- include "quorate.container" $id | nindent 10 }}
          resources: {{ toJson .Values.defaults.resources }}
          envFrom:
            - secretRef: { name: {{ quote .Values.existingSecret }} }
            {{- include "quorate.items" .Values.extraEnvFrom | nindent 12 }}
          env:
            # Settings may refer to these, as in the roles' pods.
            - name: POD_UID
              valueFrom: { fieldRef: { fieldPath: metadata.uid } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # By key, so that a missing one stops the pod. An unexpanded reference would become a token.
            {{- range $keys }}
            - name: {{ . }}
              valueFrom: { secretKeyRef: { name: {{ quote $.Values.migration.existingSecret }}, key: {{ . }} } }
            {{- end }}
            - name: INSTALLATION_PROFILE
              value: {{ .Values.migration.profile | default "" | quote }}
            - name: SEED_JSON
              value: >-
                {"operatorToken":"$(OPERATOR_TOKEN)",
                {{- if .Values.migration.demoTenant }}
                "demoToken":"$(DEMO_TOKEN)","demoProviderJoinToken":"$(DEMO_PROVIDER_JOIN_TOKEN)",
                {{- end }}
                "hiddenProviderJoinToken":"$(HIDDEN_PROVIDER_JOIN_TOKEN)"}
            {{- include "quorate.env" (list (include "quorate.settings" . | fromJson) dict) | indent 12 }}
            {{- include "quorate.extraCa" (list $ "env") | nindent 12 }}
            {{- include "quorate.items" .Values.extraEnv | nindent 12 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- include "quorate.extraCa" (list $ "mount") | nindent 12 }}
            {{- include "quorate.items" .Values.extraVolumeMounts | nindent 12 }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- include "quorate.extraCa" (list $ "volume") | nindent 8 }}
        {{- include "quorate.items" .Values.extraVolumes | nindent 8 }}
