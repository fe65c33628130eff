FROM registry.k8s.io/etcd:v3.6.18
