FROM registry.k8s.io/autoscaling/cluster-autoscaler:v1.31.5
