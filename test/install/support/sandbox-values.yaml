# What the tutorial's values cannot know about this test: it has one small node and no route out.
defaults: { replicas: 1 }
settings:
  IMAGE_FACTORY_URL: https://factory.quorate.test:8000/image-factory/
  EMBEDDED_DISCOVERY_URL: http://192.0.2.1:8093/
  DISCOVERY_URL: http://192.0.2.1:8093/
  KEY_POOL_SIZE: 1
  NODE_EXTRA_CA_CERTS: /ca.crt
roles:
  discovery: { service: { spec: { type: LoadBalancer } } }
extraVolumes:
  - { name: ca, hostPath: { path: /run/sandbox/ca.crt } }
  # For wireguard-go, on a kernel without WireGuard.
  - { name: tun, hostPath: { path: /dev/net/tun } }
  - { name: wireguard, emptyDir: {} }
extraVolumeMounts:
  - { name: ca, mountPath: /ca.crt }
  - { name: tun, mountPath: /dev/net/tun }
  - { name: wireguard, mountPath: /run/wireguard }
