// Where an embedded installation is: beside simulated machines it listens on the loopback alone. With AGENT_PROVIDER=libvirt
// its machines are real, on a network of libvirt, and it listens at this host's address there: nobody else reaches it.
import { execFileSync } from 'node:child_process';
import { whyNotListen } from './ports.mjs';
import { StartError } from './say.mjs';

/** Of simulated machines. Real ones have a `machineNetwork` besides. */
export const LOOPBACK = { host: '127.0.0.1', name: 'localhost' };

export async function findPlace(env = process.env) {
  const { AGENT_PROVIDER, LIBVIRT_URI, LIBVIRT_NETWORK } = env;
  if (AGENT_PROVIDER === 'external') return externalPlace(env);
  if (AGENT_PROVIDER !== 'libvirt') return LOOPBACK;
  const network = LIBVIRT_NETWORK || 'default';
  const place = readNetwork(describe(LIBVIRT_URI || 'qemu:///system', network));
  if (place === undefined) {
    throw new StartError(
      `libvirt's network ${network} has no IPv4 address of this host; set LIBVIRT_NETWORK to one that has`,
    );
  }
  if ((await whyNotListen(0, place.host)) !== undefined) {
    throw new StartError(`libvirt's network ${network} is not started; run: virsh net-start ${network}`);
  }
  return place;
}

/**
 * The caller runs the provider agents, as `npm run test:talos` does.
 * @param {NodeJS.ProcessEnv} env
 */
async function externalPlace({ LISTEN_HOST: host, TENANT_MACHINE_NETWORKS: machineNetwork }) {
  if (!host || !machineNetwork) {
    throw new StartError('AGENT_PROVIDER=external needs LISTEN_HOST and TENANT_MACHINE_NETWORKS');
  }
  const code = await whyNotListen(0, host);
  if (code !== undefined) {
    throw new StartError(`cannot listen on ${host} (${code}); use an address of this host`);
  }
  return { host, name: host, machineNetwork, externalAgents: true };
}

function describe(uri, network) {
  try {
    return execFileSync('virsh', ['--connect', uri, 'net-dumpxml', network], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
  } catch (error) {
    const reason = error.code === 'ENOENT' ? 'virsh is not installed' : String(error.stderr).trim();
    throw new StartError(
      `cannot ask libvirt for its network ${network}: ${reason}; see docs/how-to/libvirt.md`,
    );
  }
}

/** The host's address in the network, and the same with its size (192.168.122.1/24), which says where machines are. */
function readNetwork(xml) {
  const [, host, kind, size] = /<ip address='([\d.]+)' (netmask|prefix)='([\d.]+)'/.exec(xml) ?? [];
  if (host === undefined) return undefined;
  const ones = size.split('.').map((part) => Number(part).toString(2).replaceAll('0', '').length);
  const bits = kind === 'prefix' ? Number(size) : ones.reduce((sum, each) => sum + each);
  return { host, name: host, machineNetwork: `${host}/${bits}` };
}
