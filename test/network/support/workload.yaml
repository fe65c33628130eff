# One pod that serves an admission webhook and an aggregated API. The suite fills in the three placeholders.
apiVersion: v1
kind: Secret
metadata: { name: app }
data:
  server.pem: SERVER_PEM
  front-proxy.crt: FRONT_PROXY_CA
stringData:
  haproxy.cfg: |
    global
      maxconn 100
      tune.bufsize 131072
    frontend app
      mode http
      timeout client 1m
      option http-buffer-request
      bind :8443 ssl crt /app/server.pem verify optional ca-file /app/front-proxy.crt
      http-request return content-type application/json lf-string '{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"%[req.body,json_query($.request.uid)]","allowed":false,"status":{"message":"the webhook saw %[req.body,json_query($.request.name)]"}}}' if { path /validate }
      http-request return content-type application/json lf-string '{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"%[req.body,json_query($.request.uid)]","allowed":true}}' if { path /admit }
      http-request return content-type application/json string '{"apiVersion":"v1","kind":"APIResourceList","groupVersion":"example.test/v1","resources":[]}' if { path /apis/example.test/v1 }
      http-request return content-type text/plain lf-string 'called by %[ssl_c_s_dn(CN)]' if { path /apis/example.test/v1/caller }
      http-request return status 404
---
apiVersion: v1
kind: Pod
metadata: { name: app, labels: { app: app } }
spec:
  containers:
    - name: app
      image: images.test/app:1
      command: [sh, -c, 'echo hello from the worker; exec haproxy -db -f /app/haproxy.cfg']
      volumeMounts: [{ name: app, mountPath: /app }]
  volumes: [{ name: app, secret: { secretName: app } }]
---
apiVersion: v1
kind: Service
metadata: { name: app }
spec:
  selector: { app: app }
  ports: [{ port: 443, targetPort: 8443 }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: app }
webhooks:
  - name: app.example.test
    admissionReviewVersions: [v1]
    sideEffects: None
    rules: [{ operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [resourcequotas] }]
    clientConfig:
      service: { namespace: default, name: app, path: /validate }
      caBundle: CA_BUNDLE
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1.example.test }
spec:
  group: example.test
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 100
  service: { namespace: default, name: app }
  caBundle: CA_BUNDLE
