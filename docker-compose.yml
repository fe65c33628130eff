# Single-host deployment: sh tools/init.sh ADDRESS STORE (creates .env), then docker compose up -d. See docs/how-to/deploy.md.
# To try it with simulated machines: sh tools/generate-secrets.sh, then docker compose --profile lab up
# The profiles https, link and discovery serve other hosts. tools/init.sh turns them on in .env.
# The proxmox profile creates machines on Proxmox VE. tools/add-proxmox.sh turns it on: docs/tutorial.md.
# The experimental omni profile creates machines with one of Omni's providers: docs/how-to/omni-providers.md.
name: quorate

x-logging: &logging
  driver: json-file
  options: { max-size: 10m, max-file: '3' }

# A company's CA, for the services that connect to other hosts: docs/how-to/company-network.md.
x-extra-ca: &extra-ca
  type: bind
  source: ${EXTRA_CA_FILE:-/dev/null}
  target: /etc/quorate-ca/ca.crt
  read_only: true
x-extra-ca-environment: &extra-ca-environment
  NODE_EXTRA_CA_CERTS: ${EXTRA_CA_FILE:+/etc/quorate-ca/ca.crt}

# The migrate service builds the image if it is missing. Its name has the release, so a new release is built once.
x-server: &server
  image: &image quorate:0.10.0
  pull_policy: never
  restart: unless-stopped
  # A server can take 15 seconds to drain and stop.
  stop_grace_period: 30s
  networks: [quorate]
  logging: *logging
  depends_on:
    migrate: { condition: service_completed_successfully }
    redis: { condition: service_healthy }
  environment: &server-environment
    LISTEN_HOST: 0.0.0.0
    HTTP_PORT: '8080'
    PROVIDER_PORT: '8081'
    KUBE_GATEWAY_PORT: '8443'
    KUBE_GATEWAY_CLUSTER_PORTS: ${KUBE_GATEWAY_CLUSTER_PORTS:-20000-20099}
    KUBE_GATEWAY_TRUSTED_PROXIES: ${KUBE_GATEWAY_TRUSTED_PROXIES:-}
    # With one gateway, draining it would only keep new connections out for longer.
    KUBE_GATEWAY_DRAIN_SECONDS: '0'
    TALOS_PROXY_PORT: '50000'
    LINK_URL: ${LINK_URL:-}
    LINK_LISTEN_HOST: 0.0.0.0
    LINK_PORT: '8090'
    LINK_TLS_CERT: ${LINK_TLS_CERT:-}
    LINK_TLS_KEY: ${LINK_TLS_KEY:-}
    LINK_WIREGUARD_PORT: '50180'
    LINK_WIREGUARD_ADDRESS: ${LINK_WIREGUARD_ADDRESS:-}
    LINK_DIALER_PORT: '8091'
    LINK_DIALER_ADDRESS: link:8091
    LINK_REPLICA_HOST: ${LINK_REPLICA_HOST:-}
    LINK_POD_SELECTOR: ''
    PUBLIC_URL: ${PUBLIC_URL:-http://127.0.0.1:8080}
    TLS_ROOT_CERT: ${TLS_ROOT_CERT:-}
    # Requests from this host arrive from the Docker bridge address.
    TRUSTED_PROXIES: ${TRUSTED_PROXIES:-172.30.80.1/32}
    SIGN_IN_LINKS: ${SIGN_IN_LINKS:-false}
    OIDC_ISSUERS: ${OIDC_ISSUERS:-}
    KUBE_GATEWAY_ADDRESS: ${KUBE_GATEWAY_ADDRESS:-127.0.0.1:8443}
    TALOS_PROXY_ADDRESS: ${TALOS_PROXY_ADDRESS:-127.0.0.1:50000}
    PROVIDER_NAMES: ${PROVIDER_NAMES:-localhost,127.0.0.1},providers
    PROVIDER_ADDRESS: ${PROVIDER_ADDRESS:-}
    CLUSTER_DOMAIN: ${CLUSTER_DOMAIN:-clusters.quorate.internal}
    DATABASE_URL: postgresql://quorate_app:${QUORATE_APP_PASSWORD:?}@postgres:5432/quorate
    DATABASE_SYSTEM_URL: postgresql://quorate_system:${QUORATE_SYSTEM_PASSWORD:?}@postgres:5432/quorate
    DATABASE_DIRECT_URL: ''
    DATABASE_SYSTEM_DIRECT_URL: ''
    DATABASE_POOL: ${DATABASE_POOL:-8}
    QUEUE_URL: redis://redis:6379
    WORKER_NAME: ${WORKER_NAME:-}
    WORKER_CONCURRENCY: ${WORKER_CONCURRENCY:-16}
    KEY_POOL_SIZE: ${KEY_POOL_SIZE:-4}
    SECRETS_KEY: ${SECRETS_KEY:?}
    SECRETS_KEY_SECOND: ${SECRETS_KEY_SECOND:-}
    BACKUPS: ${BACKUPS:-on}
    # A volume shared by api and worker. BACKUP_BUCKET overrides it.
    BACKUP_DIR: /var/lib/quorate/backups
    BACKUP_BUCKET: ${BACKUP_BUCKET:-}
    BACKUP_BUCKET_ENDPOINT: ${BACKUP_BUCKET_ENDPOINT:-https://s3.amazonaws.com}
    BACKUP_BUCKET_REGION: ${BACKUP_BUCKET_REGION:-us-east-1}
    BACKUP_BUCKET_ACCESS_KEY_ID: ${BACKUP_BUCKET_ACCESS_KEY_ID:-}
    BACKUP_BUCKET_SECRET_ACCESS_KEY: ${BACKUP_BUCKET_SECRET_ACCESS_KEY:-}
    BACKUP_DRILLS: ${BACKUP_DRILLS:-true}
    AUTOSCALING_NOTICE: ${AUTOSCALING_NOTICE:-}
    METRICS_SERVER_NOTICE: ${METRICS_SERVER_NOTICE:-}
    SERVICE_ADDRESSES_NOTICE: ${SERVICE_ADDRESSES_NOTICE:-}
    SERVICE_ADDRESS_REST_HOURS: ${SERVICE_ADDRESS_REST_HOURS:-72}
    CLUSTER_EXPORT: ${CLUSTER_EXPORT:-false}
    MONITORING_INTERVAL_SECONDS: ${MONITORING_INTERVAL_SECONDS:-60}
    MACHINE_STARTUP_MINUTES: ${MACHINE_STARTUP_MINUTES:-20}
    MACHINE_OUTAGE_SECONDS: ${MACHINE_OUTAGE_SECONDS:-120}
    COMPONENT_TRIAL_SECONDS: ${COMPONENT_TRIAL_SECONDS:-60}
    UPGRADE_BY_REPLACEMENT: ${UPGRADE_BY_REPLACEMENT:-true}
    REQUESTS_PER_SECOND: ${REQUESTS_PER_SECOND:-100}
    KUBECONFIG_MAX_SECONDS: ${KUBECONFIG_MAX_SECONDS:-86400}
    MANAGED_CONTROL_PLANES: ${MANAGED_CONTROL_PLANES:-true}
    PROVIDER_ALIASES: ${PROVIDER_ALIASES:-}
    CONTROL_PLANE_NODES: hidden
    MANAGED_CONFIG_PATCH: ${MANAGED_CONFIG_PATCH:-}
    TENANT_PROVIDERS: ${TENANT_PROVIDERS:-false}
    # The server's default, plus the simulator of the lab profile.
    TENANT_MACHINE_NETWORKS: ${TENANT_MACHINE_NETWORKS:-public,172.30.80.250/32}
    PLATFORM_NETWORKS: ${PLATFORM_NETWORKS:-}
    TENANT_BUCKET_NETWORKS: ${TENANT_BUCKET_NETWORKS:-}
    ALLOW_PRERELEASES: ${ALLOW_PRERELEASES:-false}
    KUBERNETES_RELEASES_URL: ${KUBERNETES_RELEASES_URL:-}
    DEFAULT_KUBERNETES_WARNING: ${DEFAULT_KUBERNETES_WARNING:-true}
    PREFERRED_KUBERNETES_RELEASES: ${PREFERRED_KUBERNETES_RELEASES:-}
    PATCH_UPGRADE_NOTICE_SECONDS: ${PATCH_UPGRADE_NOTICE_SECONDS:-86400}
    PATCH_UPGRADE_SOAK_SECONDS: ${PATCH_UPGRADE_SOAK_SECONDS:-3600}
    DISCOVERY_URL: ${DISCOVERY_URL:-https://discovery.talos.dev/}
    EMBEDDED_DISCOVERY_URL: ${EMBEDDED_DISCOVERY_URL:-}
    DISCOVERY_LISTEN_HOST: 0.0.0.0
    DISCOVERY_PORT: '8093'
    DISCOVERY_TLS_CERT: ${DISCOVERY_TLS_CERT:-}
    DISCOVERY_TLS_KEY: ${DISCOVERY_TLS_KEY:-}
    IMAGE_FACTORY_URL: ${IMAGE_FACTORY_URL:-}
    OUTBOUND_PROXY: ${OUTBOUND_PROXY:-}
    OUTBOUND_NO_PROXY: ${OUTBOUND_NO_PROXY:-}
    METRICS_TOKEN: ${METRICS_TOKEN:-}
    LOG_LEVEL: ${LOG_LEVEL:-info}

x-agent: &agent
  image: *image
  pull_policy: never
  restart: unless-stopped
  profiles: [lab]
  networks: [quorate]
  logging: *logging
  command: [node, dist/agent/main.js]
  healthcheck: { disable: true }
  depends_on:
    api: { condition: service_healthy }
    providers: { condition: service_healthy }
    simulator: { condition: service_started }
    seed-lab: { condition: service_completed_successfully }
  environment: &agent-environment
    AGENT_ENDPOINT: providers:8081
    # The CA is trusted on first use. Outside this private network, use https:// or AGENT_CA_FILE.
    AGENT_CA_URL: http://api:8080/api/v1/provider-ca
    AGENT_STATE_DIR: /var/lib/quorate
    SIMULATOR_URL: http://172.30.80.250:8083
    SIMULATOR_TOKEN: ${SIMULATOR_TOKEN:-}

services:
  postgres:
    # Another major version cannot open the data, and another distribution may sort its indexes differently.
    image: postgres:18.7-trixie
    restart: unless-stopped
    networks: [quorate]
    logging: *logging
    # The servers can open 144 connections: docs/how-to/sizing.md.
    command: [postgres, -c, max_connections=200]
    environment:
      POSTGRES_DB: quorate
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?}
    volumes: ['postgres:/var/lib/postgresql']
    healthcheck:
      { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres -d quorate], interval: 2s, retries: 30 }

  redis:
    image: redis:7.4.12-bookworm
    restart: unless-stopped
    networks: [quorate]
    logging: *logging
    command: [redis-server, --appendonly, 'yes', --maxmemory-policy, noeviction]
    volumes: ['redis:/data']
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 30 }

  # Completes before any server starts; all three steps are safe to repeat.
  # On a new database the seed rejects the example key and tokens.
  migrate: &migrate
    <<: *server
    build: { context: ., tags: ['quorate:local'] }
    restart: 'no'
    depends_on:
      postgres: { condition: service_healthy }
    healthcheck: { disable: true }
    environment:
      <<: *server-environment
      OWNER_URL: &owner postgresql://postgres:${POSTGRES_PASSWORD:?}@postgres:5432/quorate
      QUORATE_APP_PASSWORD: ${QUORATE_APP_PASSWORD:?}
      QUORATE_SYSTEM_PASSWORD: ${QUORATE_SYSTEM_PASSWORD:?}
      # Only a new database records it.
      INSTALLATION_PROFILE: ${INSTALLATION_PROFILE:-production}
      SEED_JSON: '{"operatorToken":"${OPERATOR_TOKEN:?}","hiddenProviderJoinToken":"${HIDDEN_PROVIDER_JOIN_TOKEN:?}"}'
    command:
      - sh
      - -ec
      - |
        DATABASE_URL=$$OWNER_URL node tools/db.mjs deploy
        DATABASE_URL=$$OWNER_URL node tools/db.mjs logins
        node dist/app/seed.js

  # After a disaster, before anything else: docker compose run --rm restore. See docs/how-to/restore-the-platform.md.
  restore:
    <<: *migrate
    profiles: [restore]
    environment:
      <<: [*server-environment, *extra-ca-environment]
      DATABASE_OWNER_URL: *owner
      QUORATE_APP_PASSWORD: ${QUORATE_APP_PASSWORD:?}
      QUORATE_SYSTEM_PASSWORD: ${QUORATE_SYSTEM_PASSWORD:?}
    volumes: ['${BACKUP_VOLUME:-backups}:/var/lib/quorate', *extra-ca]
    entrypoint:
      - sh
      - -ec
      - |
        DATABASE_URL=$$DATABASE_OWNER_URL node tools/db.mjs deploy
        DATABASE_URL=$$DATABASE_OWNER_URL node tools/db.mjs logins
        node bin/quorate-admin.mjs platform restore "$$@"
      - sh
    command: []

  # Terminates TLS for the API, the console, the link and discovery. See docs/how-to/https.md.
  https:
    image: caddy:2.11.9
    restart: unless-stopped
    profiles: [https]
    networks:
      quorate: { ipv4_address: 172.30.80.251 }
    logging: *logging
    environment:
      PUBLIC_ADDRESS: ${PUBLIC_ADDRESS:-}
      TLS_MODE: ${TLS_MODE:-}
      TLS_ROOT_CERT: ${TLS_ROOT_CERT:-}
      TLS_ROOT_KEY: ${TLS_ROOT_KEY:-}
      ACME_DIRECTORY: ${ACME_DIRECTORY:-}
      OUTBOUND_PROXY: ${OUTBOUND_PROXY:-}
      OUTBOUND_NO_PROXY: ${OUTBOUND_NO_PROXY:-}
    command: [sh, /etc/quorate/start.sh]
    tmpfs: [/run/root]
    volumes: ['./deploy/https:/etc/quorate:ro', '${TLS_DIR:-./tls}:/tls:ro', 'https:/data']
    ports: ['${PUBLISH_ON:-127.0.0.1}:80:80', '${PUBLISH_ON:-127.0.0.1}:443:443']

  api:
    <<: *server
    environment: { <<: [*server-environment, *extra-ca-environment], ROLES: api }
    volumes: ['${BACKUP_VOLUME:-backups}:/var/lib/quorate', *extra-ca]
    # Plain HTTP, for this host only.
    ports: ['127.0.0.1:8080:8080']

  providers:
    <<: *server
    environment: { <<: *server-environment, ROLES: providers }
    ports: ['${PUBLISH_ON:-127.0.0.1}:8081:8081']

  worker:
    <<: *server
    environment: { <<: [*server-environment, *extra-ca-environment], ROLES: worker }
    volumes: ['${BACKUP_VOLUME:-backups}:/var/lib/quorate', *extra-ca]

  kube-gateway:
    <<: *server
    environment: { <<: [*server-environment, *extra-ca-environment], ROLES: kube-gateway }
    # After a restart of the database, the journal shows whether it has lost a revocation.
    volumes: ['${BACKUP_VOLUME:-backups}:/var/lib/quorate:ro', *extra-ca]
    ports:
      - '${PUBLISH_ON:-127.0.0.1}:8443:8443'
      - '${PUBLISH_ON:-127.0.0.1}:${GATEWAY_PUBLISHED_PORTS:-${KUBE_GATEWAY_CLUSTER_PORTS:-20000-20099}}:${GATEWAY_PUBLISHED_PORTS:-${KUBE_GATEWAY_CLUSTER_PORTS:-20000-20099}}'

  talos-proxy:
    <<: *server
    environment: { <<: *server-environment, ROLES: talos-proxy }
    ports: ['${PUBLISH_ON:-127.0.0.1}:50000:50000']

  link:
    <<: *server
    profiles: [link]
    environment:
      <<: *server-environment
      ROLES: link
      LINK_TLS_CERT_FILE: ${LINK_TLS_CERT_FILE:-}
      LINK_TLS_KEY_FILE: ${LINK_TLS_KEY_FILE:-}
    volumes: ['${TLS_DIR:-./tls}:/tls:ro']
    # Docker gives added capabilities only to root.
    user: root
    cap_drop: [ALL]
    cap_add: [NET_ADMIN]
    devices: [/dev/net/tun]
    sysctls: { net.ipv6.conf.all.disable_ipv6: 0, net.ipv6.conf.default.disable_ipv6: 0 }
    ports:
      ['${GRPC_PUBLISH_ON:-${PUBLISH_ON:-127.0.0.1}}:8090:8090', '${PUBLISH_ON:-127.0.0.1}:50180:50180/udp']

  # Needs EMBEDDED_DISCOVERY_URL; for simulated machines, http://discovery:8093/.
  discovery:
    <<: *server
    profiles: [discovery]
    environment:
      <<: *server-environment
      ROLES: discovery
      DISCOVERY_TLS_CERT_FILE: ${DISCOVERY_TLS_CERT_FILE:-}
      DISCOVERY_TLS_KEY_FILE: ${DISCOVERY_TLS_KEY_FILE:-}
    volumes: ['${TLS_DIR:-./tls}:/tls:ro']
    ports: ['${GRPC_PUBLISH_ON:-${PUBLISH_ON:-127.0.0.1}}:8093:8093']

  # Adds the demo tenant, and a provider whose machines are offered as the class small.
  seed-lab:
    <<: *server
    profiles: [lab]
    restart: 'no'
    healthcheck: { disable: true }
    environment:
      <<: *server-environment
      SEED_JSON: >-
        {"operatorToken":"${OPERATOR_TOKEN:?}","hiddenProviderJoinToken":"${HIDDEN_PROVIDER_JOIN_TOKEN:?}",
        "demoToken":"${DEMO_TOKEN:-}","demoProviderJoinToken":"${DEMO_PROVIDER_JOIN_TOKEN:-}",
        "workerProvider":{"joinToken":"${HIDDEN_PROVIDER_JOIN_TOKEN:?}-workers","isSimulated":true}}
    command: [node, dist/app/seed.js]

  # Simulated machines listen on this address, so the other containers must be able to reach it.
  simulator:
    image: *image
    pull_policy: never
    logging: *logging
    restart: unless-stopped
    profiles: [lab]
    networks:
      quorate: { ipv4_address: 172.30.80.250 }
    command: [node, dist/simulator/main.js]
    healthcheck: { disable: true }
    environment:
      SIMULATOR_HOST: 172.30.80.250
      SIMULATOR_PORT: '8083'
      SIMULATOR_DISCOVERY_URL: ${EMBEDDED_DISCOVERY_URL:-}
      SIMULATOR_TOKEN: ${SIMULATOR_TOKEN:-}
      SIMULATOR_STATE_DIR: /var/lib/quorate
    volumes: ['simulator:/var/lib/quorate']

  agent-platform:
    <<: *agent
    environment:
      <<: *agent-environment
      AGENT_NAME: platform-1
      AGENT_JOIN_TOKEN: ${HIDDEN_PROVIDER_JOIN_TOKEN:?}
      AGENT_SITE: platform

  agent-workers:
    <<: *agent
    environment:
      <<: *agent-environment
      AGENT_NAME: workers-1
      AGENT_JOIN_TOKEN: ${HIDDEN_PROVIDER_JOIN_TOKEN:?}-workers
      AGENT_SITE: workers

  agent-demo-lab:
    <<: *agent
    environment:
      <<: *agent-environment
      AGENT_NAME: demo-lab-1
      AGENT_JOIN_TOKEN: ${DEMO_PROVIDER_JOIN_TOKEN:-}
      AGENT_SITE: demo-lab

  # Control planes and offered workers need separate providers. Their agents share the pool and the addresses.
  proxmox: &proxmox
    <<: *agent
    profiles: [proxmox]
    stop_grace_period: 30s
    depends_on:
      api: { condition: service_healthy }
      providers: { condition: service_healthy }
    volumes: ['proxmox:/var/lib/quorate']
    environment: &proxmox-environment
      AGENT_PROVIDER: proxmox
      AGENT_NAME: proxmox
      AGENT_ENDPOINT: providers:8081
      AGENT_JOIN_TOKEN: ${HIDDEN_PROVIDER_JOIN_TOKEN:?}
      AGENT_CA_URL: http://api:8080/api/v1/provider-ca
      AGENT_SITE: platform
      AGENT_STATE_DIR: /var/lib/quorate
      PROXMOX_URL: ${PROXMOX_URL:-}
      PROXMOX_TOKEN: ${PROXMOX_TOKEN:-}
      PROXMOX_FINGERPRINT: ${PROXMOX_FINGERPRINT:-}
      PROXMOX_ADDRESSES: ${PROXMOX_ADDRESSES:-}
      PROXMOX_GATEWAY: ${PROXMOX_GATEWAY:-}
      PROXMOX_NAMESERVERS: ${PROXMOX_NAMESERVERS:-}
      PROXMOX_STORAGE: ${PROXMOX_STORAGE:-}
      PROXMOX_ZEROED_STORAGES: ${PROXMOX_ZEROED_STORAGES:-}
      PROXMOX_MEMORY_RESERVE: ${PROXMOX_MEMORY_RESERVE:-}
      PROXMOX_DISK_OVERCOMMIT: ${PROXMOX_DISK_OVERCOMMIT:-}
      PROXMOX_CPU_TYPE: ${PROXMOX_CPU_TYPE:-}
      PROXMOX_ISO_STORAGE: ${PROXMOX_ISO_STORAGE:-}
      PROXMOX_POOL: ${PROXMOX_POOL:-}
      PROXMOX_BRIDGE: ${PROXMOX_BRIDGE:-}
      PROXMOX_VLAN: ${PROXMOX_VLAN:-}
      PROXMOX_SDN_ZONE: ${PROXMOX_SDN_ZONE:-}
      PROXMOX_FIRST_VM_ID: ${PROXMOX_FIRST_VM_ID:-}
      PROXMOX_SERVICE_CIDRS: ${PROXMOX_SERVICE_CIDRS:-}
      PROXMOX_EGRESS_CIDRS: ${PROXMOX_EGRESS_CIDRS:-}
      IMAGE_FACTORY_URL: ${IMAGE_FACTORY_URL:-}

  proxmox-workers:
    <<: *proxmox
    volumes: ['proxmox-workers:/var/lib/quorate']
    environment:
      <<: *proxmox-environment
      AGENT_JOIN_TOKEN: ${PROXMOX_WORKERS_JOIN_TOKEN:-}
      AGENT_SITE: workers
      PROXMOX_SERVICE_ADDRESSES: ${PROXMOX_SERVICE_ADDRESSES:-}
      PROXMOX_WORKER_STORAGE: ${PROXMOX_WORKER_STORAGE:-}
      PROXMOX_WORKER_DISK_RATE: ${PROXMOX_WORKER_DISK_RATE:-}
      PROXMOX_WORKER_DISK_IOPS: ${PROXMOX_WORKER_DISK_IOPS:-}
      PROXMOX_WORKER_NETWORK_RATE: ${PROXMOX_WORKER_NETWORK_RATE:-}

  # Build the migrate service first: this image adds the provider to Quorate's.
  bridge: &bridge
    <<: *agent
    image: quorate-omni:0.10.0
    build:
      context: deploy/omni
      tags: ['quorate-omni:local']
      args:
        QUORATE_IMAGE: *image
        PROVIDER_IMAGE: ${OMNI_PROVIDER_IMAGE:-ghcr.io/siderolabs/omni-infra-provider-proxmox:v0.3.0}
        PROVIDER_PATH: ${OMNI_PROVIDER_PATH:-/omni-infra-provider-proxmox}
    profiles: [omni]
    stop_grace_period: 30s
    depends_on:
      api: { condition: service_healthy }
      providers: { condition: service_healthy }
    volumes: ['./omni:/omni:ro', *extra-ca]
    environment: &bridge-environment
      <<: *extra-ca-environment
      AGENT_PROVIDER: omni
      AGENT_NAME: bridge
      AGENT_ENDPOINT: providers:8081
      AGENT_JOIN_TOKEN: ${HIDDEN_PROVIDER_JOIN_TOKEN:?}
      AGENT_CA_URL: http://api:8080/api/v1/provider-ca
      AGENT_SITE: platform
      AGENT_STATE_DIR: /var/lib/quorate
      OMNI_PROVIDER_COMMAND: omni-provider --config-file=/omni/config.yaml --id={id}
      OMNI_TEMPLATE_FILE: /omni/template.yaml
      IMAGE_FACTORY_URL: ${IMAGE_FACTORY_URL:-}
      OUTBOUND_PROXY: ${OUTBOUND_PROXY:-}
      OUTBOUND_NO_PROXY: ${OUTBOUND_NO_PROXY:-}

  # For offered workers, which need a provider of their own.
  bridge-workers:
    <<: *bridge
    profiles: [omni-workers]
    environment:
      <<: *bridge-environment
      AGENT_JOIN_TOKEN: ${WORKER_PROVIDER_JOIN_TOKEN:-}
      AGENT_SITE: workers

networks:
  quorate:
    # Docker assigns the lowest free address, so the fixed ones are at the top.
    ipam: { config: [{ subnet: 172.30.80.0/24 }] }

volumes:
  postgres:
  redis:
  backups:
  https:
  simulator:
  proxmox:
  proxmox-workers:
