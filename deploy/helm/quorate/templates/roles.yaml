{{- $prefix := include "quorate.name" . }}
{{- $settings := include "quorate.settings" . | fromJson }}
{{- $hasPorts := include "quorate.clusterPortCount" . | int | lt 0 }}
{{- $host := .Values.settings.LISTEN_HOST | default "0.0.0.0" }}
{{- if not (has $host (list "0.0.0.0" "::")) }}{{ fail "settings.LISTEN_HOST must be 0.0.0.0, or :: for IPv6" }}{{ end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "quorate.metadata" (list $ "server") | nindent 2 }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false
{{- range $name, $role := include "quorate.roles" . | fromJson }}
{{- $id := list $ $name }}
{{- $env := dict "ROLES" $name "LISTEN_HOST" $host "HTTP_PORT" 8080 "PROVIDER_PORT" 8081 "KUBE_GATEWAY_PORT" 8443
  "TALOS_PROXY_PORT" 50000 "DISCOVERY_PORT" 8093 "LINK_PORT" 8090 "LINK_DIALER_PORT" 8091 "LINK_WIREGUARD_PORT" 50180
  "WORKER_NAME" "$(POD_UID)"
  "LINK_DIALER_ADDRESS" (printf "%s-link-dialer.%s.svc:8091" $prefix $.Release.Namespace)
  "KUBE_GATEWAY_CLUSTER_PORTS" (ternary (printf "%d-%s" (int $.Values.clusterPorts.first) (include "quorate.lastClusterPort" $)) "none" $hasPorts)
  "PROVIDER_NAMES" (list $settings.PROVIDER_NAMES (printf "%s-providers.%s.svc" $prefix $.Release.Namespace) | compact | join ",") }}
{{- if and $role.tlsSecret (not (has $name (list "link" "discovery"))) }}
{{- fail (printf "roles.%s.tlsSecret: only link and discovery take a certificate; for the API, use ingress.tlsSecret" $name) }}
{{- end }}
{{- if $role.hasStandby }}
{{- $_ := set $env "LINK_REPLICA_HOST" "$(POD_IP)" }}
{{- $_ := set $env "LINK_POD_SELECTOR" (printf "app.kubernetes.io/instance=%s,app.kubernetes.io/component=link" $.Release.Name) }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
spec:
  replicas: {{ $role.replicas }}
  strategy:
    {{- if or (ne $name "link") $role.hasStandby }}
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
    {{- else }}
    type: Recreate
    {{- end }}
  selector:
    matchLabels: {{- include "quorate.selector" $id | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quorate.selector" $id | nindent 8 }}
        quorate.dev/server: "true"
        {{- if has $name (list "link" "providers" "talos-proxy") }}
        quorate.dev/serving: {{ not $role.hasStandby | quote }}
        {{- end }}
      annotations: {{ toJson $role.podAnnotations }}
    spec:
      {{- include "quorate.pod" (list $ $role) | nindent 6 }}
      serviceAccountName: {{ $prefix }}-server
      automountServiceAccountToken: {{ $role.hasStandby }}
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {{- include "quorate.selector" $id | nindent 14 }}
        {{- end }}
      # The scheduler ignores the constraints above on nodes without a zone label.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "quorate.selector" $id | nindent 20 }}
      containers:
        - command: [node, dist/main.js]
          {{- include "quorate.container" $id | nindent 10 }}
          resources: {{ toJson $role.resources }}
          envFrom:
            - secretRef: { name: {{ quote $.Values.existingSecret }} }
            {{- include "quorate.items" $.Values.extraEnvFrom | nindent 12 }}
          env:
            - name: POD_UID
              valueFrom: { fieldRef: { fieldPath: metadata.uid } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            {{- include "quorate.env" (list (omit $settings "PROVIDER_NAMES" "LISTEN_HOST") $env) | indent 12 }}
            {{- if $role.tlsSecret }}
            - { name: {{ upper $name }}_TLS_CERT_FILE, value: /etc/quorate-tls/tls.crt }
            - { name: {{ upper $name }}_TLS_KEY_FILE, value: /etc/quorate-tls/tls.key }
            {{- end }}
            {{- include "quorate.extraCa" (list $ "env") | nindent 12 }}
            {{- include "quorate.items" $.Values.extraEnv | nindent 12 }}
          ports:
            - { name: http, containerPort: 8080 }
            {{- if has $name (list "link" "providers" "talos-proxy") }}
            - { name: {{ $name }}, containerPort: {{ $role.port }} }
            {{- end }}
            {{- if eq $name "link" }}
            - { name: wireguard, containerPort: 50180, protocol: UDP }
            {{- end }}
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            # Tunnels outlast a database outage, so the active link replica must stay in its Services.
            httpGet: { path: {{ ternary "/healthz" "/readyz" (eq $name "link") }}, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          {{- if and $role.port (ne $name "link") }}
          # Keep serving until load balancers have removed the pod.
          lifecycle:
            preStop: { sleep: { seconds: 10 } }
          {{- end }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if $role.tlsSecret }}
            - { name: quorate-tls, mountPath: /etc/quorate-tls, readOnly: true }
            {{- end }}
            {{- include "quorate.extraCa" (list $ "mount") | nindent 12 }}
            {{- include "quorate.items" $.Values.extraVolumeMounts | nindent 12 }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- with $role.tlsSecret }}
        - { name: quorate-tls, secret: { secretName: {{ quote . }} } }
        {{- end }}
        {{- include "quorate.extraCa" (list $ "volume") | nindent 8 }}
        {{- include "quorate.items" $.Values.extraVolumes | nindent 8 }}
{{- if gt (int $role.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorate.metadata" $id | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "quorate.selector" $id | nindent 6 }}
{{- end }}
{{- end }}
