# Every field of a cluster template. Comments mark required fields, defaults and mutually exclusive fields.
# A template is one YAML file of several documents: one Cluster, one ControlPlane, any number of Workers and Machine.
# First: two machines of your own (quorate machine list); without them the cluster comes up, and waits for its workers
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: reference # required; letters, digits, - and _
labels: # strings; keys with the prefix omni.sidero.dev/ are reserved
  team: platform
annotations:
  contact: platform@example.com
# ttl: 4h # deletes the cluster after this time, from 1m to 365d; excludes features.deletionProtection
kubernetes:
  version: v1.36 # required; the v prefix is optional
  manifests: # applied to the cluster
    - name: namespaces
      mode: full # full: kept in sync with the template; one-time: applied once
      inline: # or file: a path relative to this folder
        apiVersion: v1
        kind: Namespace
        metadata:
          name: shop
  healthchecks:
    - name: dns
      interval: 1m # default 30s, at least 5s
      job: # or file:
        apiVersion: batch/v1
        kind: Job
        metadata:
          name: dns
        spec:
          template:
            spec:
              restartPolicy: Never
              containers:
                - name: lookup
                  image: registry.k8s.io/e2e-test-images/agnhost:2.53
                  command: [nslookup, kubernetes.default]
talos:
  version: v1.14 # required, with v; an exact version, such as v1.14.9, gets no automatic patches
features:
  diskEncryption: false
  enableWorkloadProxy: false
  useEmbeddedDiscoveryService: false
  enableNodeAuditSkip: false
  deletionProtection: false # true refuses requests to delete the cluster
  # authorizedNetworks: [192.0.2.0/24, '2001:db8::/32'] # only these reach the Kubernetes API; default: all
  # auditLog: changes # or metadata, bodies; for a managed control plane
  workloadIdentity: false # true gives service-account tokens a public issuer, for good
  metricsServer: false # true makes kubectl top and pod autoscaling work; for a managed control plane
  serviceAddresses: 0 # addresses for load balancers; for a managed control plane with workers of an offered class
  backupConfiguration:
    interval: 1h # 5m to 24h, 0 for off; the default is 1h, or 5m for a managed control plane while its etcd is small
systemExtensions: [] # added to machine images; a set overrides this list, and a Machine overrides its set
patches: # for every machine of the cluster
  - name: owner
    inline:
      machine:
        nodeAnnotations:
          example.com/owner: platform-team
---
kind: ControlPlane
managed: # or machines: with UUIDs, or machineClass: with name and size
  enabled: true
  provider: default # provider alias; default: default
  size: m # xs and s: one machine; m and l: three; xl: five; default: xs
labels:
  tier: control
---
kind: Workers
name: general # default: workers
systemExtensions:
  - siderolabs/util-linux-tools
machines: # or machineClass: {name: ..., size: 3}; size may be unlimited, or replaced by autoscale: {min: 0, max: 5}
  - 5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01
  - 5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f02
updateStrategy: # rollout of config changes
  type: Rolling
  rolling:
    maxParallelism: 1
# drainTimeout: 20m # after this long, a scale-down, repair or your own reboot overrides disruption budgets
maxSurge: 1 # new workers that join before old ones leave; 0 removes an old one first
repair:
  enabled: true
  after: 5m # how long a worker may be unhealthy
  maxUnhealthy: 40% # or a number; with more unhealthy workers, only lost ones are replaced
nodeLabels:
  node-role.kubernetes.io/worker: ''
# nodeTaints: { dedicated: 'batch:NoSchedule' }
upgradeStrategy: # rollout of Talos upgrades
  rolling:
    maxParallelism: 1
patches:
  - name: sysctls
    inline: |
      machine:
        sysctls:
          vm.max_map_count: "262144"
---
kind: Machine
name: 5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01
locked: false # true: no changes to this machine; workers only
install:
  disk: /dev/vda # or diskSelector: an expression such as disk.transport == "nvme" && disk.size > 100u * GB
kernelArgs: # overrides the set and cluster values; cannot be used with machineClass
  - console=ttyS0
patches:
  - name: hostname
    inline:
      apiVersion: v1alpha1
      kind: HostnameConfig
      auto: off
      hostname: general-1
