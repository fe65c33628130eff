# MANAGED_CONFIG_PATCH_FILE for control planes with public addresses. It closes every port but KubeSpan's.
# SideroLink and KubeSpan carry the Talos API, etcd and the Kubernetes API. Talos admits both by itself, except that
# releases before 1.14.8 need the rule quorate when SideroLink is tunneled over gRPC.
# The patch applies to every managed control plane, so all of them must be linked machines.
apiVersion: v1alpha1
kind: NetworkDefaultActionConfig
ingress: block
---
apiVersion: v1alpha1
kind: NetworkRuleConfig
name: kubespan
portSelector:
  ports: [51820]
  protocol: udp
ingress:
  - subnet: 0.0.0.0/0
  - subnet: ::/0
---
apiVersion: v1alpha1
kind: NetworkRuleConfig
name: quorate
portSelector:
  ports: [1-65535]
  protocol: tcp
ingress:
  - subnet: fd71:756f:7261:7403::1/128
