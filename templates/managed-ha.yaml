# A managed control plane of three machines: tolerates the failure of one.
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-ha
kubernetes:
  version: v1.36
talos:
  version: v1.14
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: m
