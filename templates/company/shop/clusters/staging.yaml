# Staging gets a patch release after it has worked in development.
kind: Cluster
name: staging
labels:
  stage: staging
upgradeOrder: normal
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
