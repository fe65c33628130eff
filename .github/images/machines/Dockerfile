FROM registry.k8s.io/kas-network-proxy/proxy-server:v0.37.3
FROM registry.k8s.io/kas-network-proxy/proxy-agent:v0.37.3
FROM docker.io/library/haproxy:3.2.31-alpine
FROM registry.k8s.io/metrics-server/metrics-server:v0.8.1
FROM registry.k8s.io/e2e-test-images/busybox:1.36.1-1
