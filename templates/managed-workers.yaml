# A managed control plane with workers: the workers are provisioned from a machine class.
# First: a machine class (quorate machine-class list shows them; npm start offers small)
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-workers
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
---
kind: Workers
name: general
machineClass:
  name: small
  size: 2 # provisioned on demand and released on scale-down
updateStrategy:
  rolling:
    maxParallelism: 1 # apply config changes to one worker at a time
