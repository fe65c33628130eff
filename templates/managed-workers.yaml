# A managed control plane with workers of your own: the platform runs the first, a machine class makes the second.
# First: a machine class (quorate machine-class create small --provider <one of quorate provider list>)
kind: Cluster
name: demo-workers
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
---
kind: Workers
name: general
machineClass:
  name: small
  size: 2 # made, and given back when the number shrinks
updateStrategy:
  rolling:
    maxParallelism: 1 # one worker at a time takes a changed config
