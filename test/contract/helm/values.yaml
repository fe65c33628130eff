# Turns on every part of the chart.
settings:
  PUBLIC_URL: https://quorate.example.com
  LINK_URL: grpc://127.0.0.1:8090
  EMBEDDED_DISCOVERY_URL: https://localhost/
  KEY_POOL_SIZE: 1
  BACKUP_DRILLS: false
extraEnv: [{ name: LOG_LEVEL, value: warn }]
extraEnvFrom: [{ secretRef: { name: extra } }]
extraVolumes: [{ name: ca, secret: { secretName: tls } }]
extraVolumeMounts: [{ name: ca, mountPath: /etc/database }]
roles:
  discovery: { tlsSecret: tls }
  link: { tlsSecret: tls }
  kube-gateway:
    service: { spec: { type: LoadBalancer } }
    allowFrom: [{ ipBlock: { cidr: 192.0.2.0/24 } }]
ingress: { enabled: true, className: public, tlsSecret: tls }
networkPolicy: { egress: [{ ports: [{ port: 5432 }] }] }
serviceMonitor: { enabled: true, labels: { release: prometheus } }
kubevirt: { enabled: true }
