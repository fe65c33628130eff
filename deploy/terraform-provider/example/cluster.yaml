kind: Cluster
name: shop
kubernetes:
  version: v1.34
talos:
  version: v1.14
---
kind: ControlPlane
managed:
  enabled: true
  size: xs
---
kind: Workers
name: general
machineClass:
  name: small
  size: 2
patches:
  - file: sysctls.yaml
