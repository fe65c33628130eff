FROM registry.k8s.io/autoscaling/cluster-autoscaler:v1.36.2
