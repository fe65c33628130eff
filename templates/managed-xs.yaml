# The smallest managed cluster: one control-plane machine that the platform runs. Pods need workers.
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-xs
kubernetes:
  version: v1.36
talos:
  version: v1.14
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: xs
