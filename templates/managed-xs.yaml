# The smallest managed cluster: one control-plane machine that the platform runs. Pods need workers.
kind: Cluster
name: demo-xs
kubernetes:
  version: v1.36.8
talos:
  version: v1.14.2
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: xs
