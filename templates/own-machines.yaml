# Control plane and workers on machines of your own: three of each, from a machine class. Nothing is managed.
# First: a machine class (quorate machine-class create own --provider <one of quorate provider list>)
# To use existing machines, list their UUIDs instead: machines: [..., ..., ...]
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-own
kubernetes:
  version: v1.36
talos:
  version: v1.14
---
kind: ControlPlane
machineClass:
  name: own
  size: 3 # 1, 3 or 5: an even number adds no fault tolerance
---
kind: Workers
machineClass:
  name: own
  size: 3
