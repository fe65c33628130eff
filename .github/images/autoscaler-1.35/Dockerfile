FROM registry.k8s.io/autoscaling/cluster-autoscaler:v1.35.3
