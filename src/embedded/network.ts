/** Chooses the listen address: loopback for simulated machines, or this host's address on the machines' network. */
import { execFileSync } from 'node:child_process';
import { listenError } from './ports';
import { errorCode, StartError } from './messages';

export interface Network {
  readonly host: string;
  /** The hostname that agents connect to. */
  readonly name: string;
  /** The CIDR of real machines. Undefined if machines are simulated. */
  readonly machineNetwork?: string;
  readonly externalAgents?: boolean;
}

export const LOOPBACK: Network = { host: '127.0.0.1', name: 'localhost' };

export async function findNetwork(env = process.env): Promise<Network> {
  const { AGENT_PROVIDER, LIBVIRT_URI, LIBVIRT_NETWORK } = env;
  if (AGENT_PROVIDER === 'external') {
    return externalNetwork(env);
  }
  if (AGENT_PROVIDER !== 'libvirt') {
    return LOOPBACK;
  }
  const name = LIBVIRT_NETWORK || 'default';
  const network = parseNetworkXml(libvirtNetworkXml(LIBVIRT_URI || 'qemu:///system', name));
  if (network === undefined) {
    throw new StartError(
      `this host has no IPv4 address on libvirt network ${name}; set LIBVIRT_NETWORK to another network`,
    );
  }
  if ((await listenError(0, network.host)) !== undefined) {
    throw new StartError(`libvirt network ${name} is inactive; run: virsh net-start ${name}`);
  }
  return network;
}

/** The caller runs the provider agents, as `npm run test:talos` does. */
async function externalNetwork({
  LISTEN_HOST: host,
  TENANT_MACHINE_NETWORKS: machineNetwork,
}: NodeJS.ProcessEnv): Promise<Network> {
  if (!host || !machineNetwork) {
    throw new StartError('AGENT_PROVIDER=external needs LISTEN_HOST and TENANT_MACHINE_NETWORKS');
  }
  const code = await listenError(0, host);
  if (code !== undefined) {
    throw new StartError(`cannot listen on ${host} (${code}); use an address of this host`);
  }
  return { host, name: host, machineNetwork, externalAgents: true };
}

function libvirtNetworkXml(uri: string, name: string): string {
  try {
    return execFileSync('virsh', ['--connect', uri, 'net-dumpxml', name], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
  } catch (error) {
    const reason =
      errorCode(error) === 'ENOENT'
        ? 'virsh is not installed'
        : String((error as { stderr: unknown }).stderr).trim();
    throw new StartError(`cannot query libvirt network ${name}: ${reason}; see docs/how-to/libvirt.md`);
  }
}

function parseNetworkXml(xml: string): Network | undefined {
  const [, host, kind, size] = /<ip address='([\d.]+)' (netmask|prefix)='([\d.]+)'/.exec(xml) ?? [];
  if (host === undefined || size === undefined) {
    return undefined;
  }
  const ones = size.split('.').map((part) => Number(part).toString(2).replaceAll('0', '').length);
  const bits = kind === 'prefix' ? Number(size) : ones.reduce((sum, each) => sum + each);
  return { host, name: host, machineNetwork: `${host}/${bits}` };
}
