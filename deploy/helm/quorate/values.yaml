# See docs/how-to/kubernetes.md.
image:
  # Build the Dockerfile and push it to your registry. The default matches only an image loaded onto the nodes.
  repository: localhost/quorate
  # Default: the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# Derives every name, and turns on linking, and in a new release built-in discovery.
# It needs four DNS records: DOMAIN, machines.DOMAIN, discovery.DOMAIN and *.DOMAIN.
domain: ''

# With an issuer, such as { name: letsencrypt, kind: ClusterIssuer }, cert-manager provides each certificate
# that no tlsSecret names.
certManager:
  issuerRef: {}

# Every key becomes a setting of every role. It needs DATABASE_URL, DATABASE_SYSTEM_URL and SECRETS_KEY.
existingSecret: quorate

# Settings that are not secret: docs/reference/settings.md. They override those that `domain` derives.
# LINK_URL adds the link role, and EMBEDDED_DISCOVERY_URL adds the discovery role.
# A new installation needs BACKUP_BUCKET or BACKUP_DIR, here or in existingSecret, or BACKUPS: 'off'.
settings: {}

# More CAs for outbound connections, from a ConfigMap in the release's namespace: docs/how-to/company-network.md.
extraCa: { configMap: '', key: ca.crt }

# For every role and the migration hook.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

# A cluster needs one gateway port if its tenant has machines that are not linked. The gateway's Service lists them all.
# Without `count`, a new release gets none with `domain` and 40 without, and an upgrade keeps what the release has.
clusterPorts: { first: 20000 }

migration:
  # Holds the database owner's URL and the first tokens. No role can read it.
  existingSecret: quorate-install
  # Set to false if you manage the logins of quorate_app and quorate_system yourself.
  setPasswords: true
  # Creates the tenant `demo`. Needs DEMO_TOKEN and DEMO_PROVIDER_JOIN_TOKEN in the Secret above.
  demoTenant: false
  # production or basic; see docs/how-to/deploy.md. Only a new database records it.
  profile: production
  # Restores the platform from the backup store into an empty database: docs/how-to/restore-the-platform.md.
  restore:
    enabled: false
    # Arguments of `quorate-admin platform restore`.
    args: []

serviceAccount:
  annotations: {}

# Each role can override these.
defaults:
  replicas: 2
  resources:
    requests: { cpu: 100m, memory: 384Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ''
  podAnnotations: {}
  # `spec` takes Service fields, such as type and externalTrafficPolicy.
  service: { annotations: {}, spec: {} }
  # NetworkPolicy peers that may reach the role's public ports. Empty allows all.
  allowFrom: []

roles:
  api: {}
  providers: {}
  worker:
    resources:
      limits: { memory: 2Gi }
  kube-gateway: {}
  talos-proxy: {}
  # tlsSecret names a kubernetes.io/tls Secret. Without it, terminate TLS in a proxy.
  discovery: { tlsSecret: '' }
  # One link replica is active, and the others are passive.
  link: { tlsSecret: '', replicas: 2 }

# With `domain`: the load balancer at machines.DOMAIN, for the link, providers and talos-proxy roles.
machinesService:
  annotations: {}
  spec: {}

# Moves WireGuard's UDP port from the link role's Service to its own. Set settings.LINK_WIREGUARD_ADDRESS to its address.
wireguardService:
  enabled: false
  annotations: {}
  spec: {}

# For the API and console, at the host of PUBLIC_URL.
ingress:
  enabled: false
  className: ''
  annotations: {}
  tlsSecret: ''

networkPolicy:
  enabled: true
  # Peers that may scrape metrics.
  metricsFrom:
    - namespaceSelector:
        matchLabels: { kubernetes.io/metadata.name: monitoring }
  # Egress rules for the roles. Empty allows all.
  egress: []

# Needs METRICS_TOKEN in existingSecret.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s

# Experimental. A provider agent for KubeVirt in this cluster: docs/how-to/kubevirt.md.
kubevirt:
  enabled: false
  # An existing namespace that holds only the virtual machines.
  namespace: quorate-machines
  site: kubevirt
  # Default: the token of the provider for managed control planes, from migration.existingSecret. No two agents may share one.
  joinToken: { name: '', key: HIDDEN_PROVIDER_JOIN_TOKEN }
  settings: {}

# Agents for Proxmox VE, by name: docs/how-to/proxmox.md. The name is the agent's site, so it must not change.
proxmoxAgents: {}
#  platform:
#    # The API token, as USER@REALM!NAME=SECRET.
#    apiToken: { name: proxmox, key: token }
#    # Default: the token of the provider for managed control planes, from migration.existingSecret. No two agents may share one.
#    joinToken: { name: workers, key: token }
#    # The volume for the agent's identity. Default: the default StorageClass.
#    storageClass: standard
#    settings:
#      PROXMOX_URL: https://pve1.example.com:8006
#      PROXMOX_ADDRESSES: 192.168.1.200-192.168.1.249/24
#      PROXMOX_GATEWAY: 192.168.1.1
#      PROXMOX_MEMORY_RESERVE: 16GiB
#      # Only for an agent of workers.
#      PROXMOX_WORKER_STORAGE: tenants
#      PROXMOX_WORKER_DISK_IOPS: '2000'

# Experimental. Bridges to Omni's infrastructure providers, by name: docs/how-to/omni-providers.md.
omniBridges: {}
#  proxmox:
#    # Built from deploy/omni/Dockerfile.
#    image: registry.example.com/quorate-proxmox:1
#    # A Secret with the provider's config.yaml. It is mounted at /omni.
#    configSecret: proxmox
#    template: { data: { cores: '${cpus}', memory: '${memoryMiB}', disk_size: '${diskGiB}', storage_selector: 'name == "local-lvm"' } }
#    # Default: the token of the provider for managed control planes, from migration.existingSecret. No two agents may share one.
#    joinToken: { name: workers, key: token }
#    settings: {}
