FROM registry.k8s.io/autoscaling/cluster-autoscaler:v1.34.6
