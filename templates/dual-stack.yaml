# Dual-stack IPv4 and IPv6. Order matters: Services use the first address family by default.
# Each worker needs an address of both families.
# First: a machine class (quorate machine-class list shows them; npm start offers small)
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-dual-stack
kubernetes:
  version: v1.36
talos:
  version: v1.14
patches:
  - name: dual-stack
    inline:
      cluster:
        network: # these two lists replace the defaults, they are not appended to them
          podSubnets:
            - 10.244.0.0/16
            - fd00:10:244::/56
          serviceSubnets: # the IPv6 service subnet must be /108 or smaller
            - 10.96.0.0/12
            - fd00:10:96::/112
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
  size: 2
