import path from 'node:path';
import { LOOPBACK, type Network } from './network';
import { IS_CHECKOUT, PACKAGE_ROOT } from './paths';
import type { Ports } from './ports';
import type { Secrets } from './secrets';

type Env = NodeJS.ProcessEnv;

export interface Installation {
  readonly dir: string;
  readonly ports: Ports;
  readonly secrets: Secrets;
  readonly network: Network;
  /** The PostgreSQL superuser's URL. */
  readonly databaseUrl: string;
}

/** Children inherit settings such as LOG_LEVEL and QUEUE_URL. */
const inherit = (dir: string, env: Env): Env => ({
  // The compile cache saves a third of the module load time on Node 22 and newer.
  NODE_COMPILE_CACHE: IS_CHECKOUT
    ? path.join(PACKAGE_ROOT, 'node_modules/.cache/node')
    : path.join(dir, 'compile-cache'),
  ...process.env,
  ...env,
});

/** A real controller manager starts its controllers within seconds of taking the lease, and a simulated one at once. */
const simulatedTrialSeconds = (): string =>
  process.env.COMPONENT_TRIAL_SECONDS || (process.env.SIMULATOR_KUBERNETES === 'simulated' ? '1' : '15');

const machinesEnv = ({ host, machineNetwork }: Network, ports: Ports): Env =>
  machineNetwork === undefined
    ? {
        DISCOVERY_URL: `http://${host}:${ports.discovery}/`,
        EMBEDDED_DISCOVERY_URL: `http://${host}:${ports.discovery}/`,
        DISCOVERY_PORT: String(ports.discovery),
        IMAGE_FACTORY_URL: `http://${host}:${ports.simulator}/image-factory/`,
        // The newest releases whose servers conda-forge has.
        PREFERRED_KUBERNETES_RELEASES:
          process.env.PREFERRED_KUBERNETES_RELEASES || '1.30.3,1.31.4,1.32.3,1.33.4,1.34.3',
        // The start message says once that the default is out of support.
        DEFAULT_KUBERNETES_WARNING: String(Boolean(process.env.PREFERRED_KUBERNETES_RELEASES)),
        AUTOSCALING_NOTICE:
          'Autoscaling cannot be tried here: simulated machines run no autoscaler, so the pool will not grow or shrink.',
        METRICS_SERVER_NOTICE:
          'metrics-server cannot be tried here: simulated machines run no pods, and no namespace can be deleted while it is on.',
        SERVICE_ADDRESSES_NOTICE: 'These addresses are simulated: nothing answers at them.',
        // No pod runs on a simulated machine, and a newcomer expects the control plane in `kubectl get nodes`.
        CONTROL_PLANE_NODES: process.env.CONTROL_PLANE_NODES ?? 'registered',
        // Allow the demo tenant's simulated machines.
        TENANT_MACHINE_NETWORKS: '127.0.0.0/8',
        // Machines that join through LINK_URL may be real.
        ...(!process.env.LINK_URL && { COMPONENT_TRIAL_SECONDS: simulatedTrialSeconds() }),
        // A restore drill needs a snapshot of a real etcd.
        BACKUP_DRILLS: process.env.BACKUP_DRILLS || String(process.env.SIMULATOR_ETCD === 'real'),
      }
    : {
        IMAGE_FACTORY_URL: process.env.IMAGE_FACTORY_URL || 'https://factory.talos.dev',
        TENANT_MACHINE_NETWORKS: machineNetwork,
        CONTROL_PLANE_NODES: 'hidden',
        DISCOVERY_PORT: process.env.DISCOVERY_PORT || String(ports.discovery),
      };

/** With LINK_URL, only the link port and the WireGuard port are open to other hosts. */
function linkEnv(host: string, dialerPort: number): Env {
  const { LINK_URL = '', LINK_PORT, LINK_LISTEN_HOST, LINK_DIALER_ADDRESS, IMAGE_FACTORY_URL } = process.env;
  return !URL.canParse(LINK_URL)
    ? {}
    : {
        LINK_LISTEN_HOST: LINK_LISTEN_HOST || '::',
        LINK_PORT: LINK_PORT || new URL(LINK_URL).port || '443',
        // Real machines cannot install from the simulated factory.
        ...(IMAGE_FACTORY_URL && { IMAGE_FACTORY_URL }),
        LINK_DIALER_PORT: String(dialerPort),
        LINK_DIALER_ADDRESS: LINK_DIALER_ADDRESS || `${host}:${dialerPort}`,
      };
}

export function serverEnv({ ports, secrets, databaseUrl, dir, network }: Installation): Env {
  const { host } = network;
  const urlFor = (role: keyof Secrets['passwords']): string => {
    const url = new URL(databaseUrl);
    url.username = role;
    url.password = secrets.passwords[role];
    return url.toString();
  };
  return inherit(dir, {
    LISTEN_HOST: host,
    HTTP_PORT: String(ports.http),
    PROVIDER_PORT: String(ports.providers),
    KUBE_GATEWAY_PORT: String(ports.kube),
    KUBE_GATEWAY_CLUSTER_PORTS: process.env.KUBE_GATEWAY_CLUSTER_PORTS || ports.clusters,
    TALOS_PROXY_PORT: String(ports.talos),
    PUBLIC_URL: `http://${host}:${ports.http}`,
    KUBE_GATEWAY_ADDRESS: `${host}:${ports.kube}`,
    TALOS_PROXY_ADDRESS: `${host}:${ports.talos}`,
    PROVIDER_NAMES: `localhost,${host}`,
    PROVIDER_ADDRESS: `${host}:${ports.providers}`,
    PROVIDER_ALIASES: process.env.PROVIDER_ALIASES ?? 'SideroLabs=default',
    ...machinesEnv(network, ports),
    ...linkEnv(host, ports.dialer),
    DATABASE_URL: urlFor('quorate_app'),
    DATABASE_SYSTEM_URL: urlFor('quorate_system'),
    SECRETS_KEY: secrets.secretsKey,
    BACKUP_DIR: process.env.BACKUP_DIR ?? path.join(dir, 'backups'),
    // A single user needs no rate limit.
    REQUESTS_PER_SECOND: '0',
    SIGN_IN_LINKS: 'true',
    CLUSTER_EXPORT: process.env.CLUSTER_EXPORT || 'true',
    // A fixed worker name is safe: only one server runs at a time.
    WORKER_NAME: 'embedded',
  });
}

export function simulatorEnv({ ports, secrets, dir }: Omit<Installation, 'databaseUrl'>, etcd?: string): Env {
  return inherit(dir, {
    SIMULATOR_KUBERNETES: process.env.SIMULATOR_KUBERNETES || 'auto',
    ...(etcd && { ETCD_BIN: etcd }),
    SIMULATOR_HOST: LOOPBACK.host,
    SIMULATOR_PORT: String(ports.simulator),
    SIMULATOR_DISCOVERY_PORT: String(ports.discovery),
    SIMULATOR_RESERVED_PORTS: `${ports.http}-${ports.dialer},${ports.clusters}`,
    SIMULATOR_TOKEN: secrets.simulatorToken,
    SIMULATOR_STATE_DIR: path.join(dir, 'simulator'),
  });
}

export function seedEnv(installation: Installation): Env {
  const { operatorToken, demoToken, joinTokens } = installation.secrets;
  const { externalAgents, machineNetwork } = installation.network;
  const seed = {
    operatorToken,
    demoToken,
    hiddenProviderJoinToken: joinTokens['platform'],
    demoProviderJoinToken: joinTokens['demo-lab'],
    ...(!externalAgents && {
      workerProvider: { joinToken: joinTokens['workers'], isSimulated: machineNetwork === undefined },
    }),
  };
  return { ...serverEnv(installation), SEED_JSON: JSON.stringify(seed) };
}

export function agentEnv(
  { ports, secrets, dir, network }: Installation,
  provider: string,
  caFile: string,
): Env {
  return inherit(dir, {
    AGENT_NAME: `${provider}-1`,
    AGENT_ENDPOINT: `${network.name}:${ports.providers}`,
    AGENT_CA_FILE: caFile,
    AGENT_JOIN_TOKEN: secrets.joinTokens[provider],
    AGENT_STATE_DIR: path.join(dir, 'agents', provider),
    AGENT_SITE: provider,
    // With four hosts, three stay open when one is closed. A memory limit alone is that of a whole site.
    SIMULATOR_HOSTS: process.env.SIMULATOR_HOSTS ?? (process.env.SIMULATOR_HOST_GIB ? '1' : '4'),
    SIMULATOR_HOST_GIB: process.env.SIMULATOR_HOST_GIB ?? '',
    SIMULATOR_SERVICE_ADDRESSES:
      provider === 'workers' ? (process.env.SIMULATOR_SERVICE_ADDRESSES ?? '192.0.2.200-192.0.2.249') : '',
    SIMULATOR_URL: `http://${LOOPBACK.host}:${ports.simulator}`,
    SIMULATOR_TOKEN: secrets.simulatorToken,
  });
}
