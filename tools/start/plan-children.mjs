// Which processes an embedded installation consists of, and what each of them is told.
import path from 'node:path';
import { LOOPBACK } from './place.mjs';

/** Node 22 and newer keep compiled code here, which saves a third of the time that a process needs to load its modules. */
const compiled = path.resolve(import.meta.dirname, '../../node_modules/.cache/node');

/** The parent's environment goes along: LOG_LEVEL, MANAGED_CONTROL_PLANES, QUEUE_URL and the like may be set there. */
const inherit = (env) => ({ NODE_COMPILE_CACHE: compiled, ...process.env, ...env });

/** What depends on where the machines are: settings for real ones may be set from outside. */
const machinesEnv = ({ host, machineNetwork }, ports) =>
  machineNetwork === undefined
    ? {
        DISCOVERY_URL: `http://${host}:${ports.discovery}/`,
        IMAGE_FACTORY_URL: `http://${host}:${ports.simulator}/image-factory/`,
        // The simulated machines of the demo tenant.
        TENANT_MACHINE_NETWORKS: '127.0.0.0/8',
        // The data of modelled machines are no etcd's.
        BACKUP_DRILLS: String(process.env.SIMULATOR_ETCD === 'real'),
      }
    : {
        IMAGE_FACTORY_URL: process.env.IMAGE_FACTORY_URL || 'https://factory.talos.dev',
        TENANT_MACHINE_NETWORKS: machineNetwork,
      };

export function serverEnv({ ports, secrets, databaseUrl, dir, place = LOOPBACK }) {
  const { host } = place;
  const as = (role) => {
    const url = new URL(databaseUrl);
    url.username = role;
    url.password = secrets.passwords[role];
    return url.toString();
  };
  return inherit({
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
    ...machinesEnv(place, ports),
    DATABASE_URL: as('quorate_app'),
    DATABASE_SYSTEM_URL: as('quorate_system'),
    SECRETS_KEY: secrets.secretsKey,
    BACKUP_DIR: process.env.BACKUP_DIR ?? path.join(dir, 'backups'),
    // Nobody shares it.
    REQUESTS_PER_SECOND: '0',
    SIGN_IN_LINKS: 'true',
    // There is one server, and the supervisor starts the next after its end.
    WORKER_NAME: 'embedded',
  });
}

export function simulatorEnv({ ports, secrets, dir, binaries }) {
  return inherit({
    SIMULATOR_KUBERNETES: process.env.SIMULATOR_KUBERNETES || 'auto',
    ...(binaries?.etcd && { ETCD_BIN: binaries.etcd }),
    SIMULATOR_HOST: LOOPBACK.host,
    SIMULATOR_PORT: String(ports.simulator),
    SIMULATOR_DISCOVERY_PORT: String(ports.discovery),
    SIMULATOR_TOKEN: secrets.simulatorToken,
    SIMULATOR_STATE_DIR: path.join(dir, 'simulator'),
  });
}

/** One agent per provider of the demo: `platform` is the hidden one, `demo-lab` belongs to the demo tenant. */
export function agentEnv(provider, { ports, secrets, dir, caFile, place }) {
  return inherit({
    AGENT_NAME: `${provider}-1`,
    AGENT_ENDPOINT: `${place.name}:${ports.providers}`,
    AGENT_CA_FILE: caFile,
    AGENT_JOIN_TOKEN: secrets.joinTokens[provider],
    AGENT_STATE_DIR: path.join(dir, 'agents', provider),
    AGENT_SITE: provider,
    SIMULATOR_URL: `http://${LOOPBACK.host}:${ports.simulator}`,
    SIMULATOR_TOKEN: secrets.simulatorToken,
  });
}
