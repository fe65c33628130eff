# Production gets a patch release last. Choose a size with three machines for real work.
kind: Cluster
name: prod
labels:
  stage: prod
upgradeOrder: late
features:
  deletionProtection: true
kubernetes:
  version: v1.36
  manifests:
    - name: namespaces
      mode: full
      file: ../base/namespaces.yaml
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
  size: 1
