# MANAGED_CONFIG_PATCH_FILE for control planes with public addresses. It closes every port but KubeSpan's.
# Talos always admits traffic from SideroLink and KubeSpan, which carry the Talos API, etcd and the Kubernetes API.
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
