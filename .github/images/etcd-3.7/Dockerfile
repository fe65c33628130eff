FROM registry.k8s.io/etcd:v3.7.5
