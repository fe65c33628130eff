FROM registry.k8s.io/etcd:3.7.1
