FROM registry.k8s.io/autoscaling/cluster-autoscaler:v1.37.0
