# A managed control plane of three machines: tolerates the failure of one.
kind: Cluster
name: demo-ha
kubernetes:
  version: v1.34.3
talos:
  version: v1.13.9
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: m
