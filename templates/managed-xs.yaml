# The smallest managed cluster: one control-plane machine that the platform runs. Pods need workers.
kind: Cluster
name: demo-xs
kubernetes:
  version: v1.34.3
talos:
  version: v1.13.9
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: xs
