# A new cluster that starts from the etcd backup of another one. The control plane comes up with its data; workers join
# as new machines. bootstrapSpec applies only when the cluster is created, and cannot be changed afterwards.
# First: a backup (quorate backup list -o yaml has its id, and that of its cluster)
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-restored
kubernetes:
  version: v1.36 # as in the backup, or one minor above
talos:
  version: v1.14
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: m
bootstrapSpec:
  clusterUUID: 3f6c0d0e-9f6d-4d0b-8a55-0f8d3c1b7a21 # clusterId of the backup
  snapshot: 01930b6e-7c00-7000-8000-000000000001 # id of the backup
