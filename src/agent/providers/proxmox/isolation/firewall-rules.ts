/** The firewall of one machine. Machines have one IPv4 address of their own, and IPv6 is blocked in both directions. */
import type { ProxmoxOptions } from '../proxmox-options';

/** Proxmox drops IP and ARP packets from the VM whose source is not in the set with this name. */
export const OWN_SET = 'ipfilter-net0';
export const CLUSTER_SET = 'quorate-cluster';
export const HOSTS_SET = 'quorate-hosts';
/** The service addresses of a worker's cluster. The guard reads this set too. */
export const SERVICE_SET = 'quorate-services';

export const KUBESPAN_PORT = '51820';
const API_PORT = '8006';
/** SSH, rpcbind, the SPICE proxy, VNC and migration. */
const HOST_TCP_PORTS = '22,111,3128,5900:5999,60000:60050';
/** rpcbind and Corosync. */
const HOST_UDP_PORTS = '111,5405:5412';
/** Ingress controllers on host ports, and NodePorts. */
const SERVICE_PORTS = '80,443,30000:32767';

/** With `dhcp` or `ndp`, Proxmox would accept those packets before it reads the rules. */
export const FIREWALL_OPTIONS = {
  enable: 1,
  policy_in: 'DROP',
  policy_out: 'ACCEPT',
  macfilter: 1,
  ipfilter: 1,
  dhcp: 0,
  ndp: 0,
  radv: 0,
} as const;

export interface FirewallRule {
  readonly type: string;
  readonly action: string;
  readonly source?: string;
  readonly dest?: string;
  readonly proto?: string;
  readonly dport?: string;
}

/** The first matching rule applies. Replies to accepted packets always pass. */
export function firewallRules(
  address: string,
  { isControlPlane, hasServiceSet }: { readonly isControlPlane: boolean; readonly hasServiceSet: boolean },
  { range: { addresses }, serviceCidrs }: Pick<ProxmoxOptions, 'range' | 'serviceCidrs'>,
): FirewallRule[] {
  const hosts = `+guest/${HOSTS_SET}`;
  const clients = isControlPlane ? [] : serviceCidrs;
  const served = hasServiceSet ? [`+guest/${SERVICE_SET}`] : [];
  const services = clients.flatMap((source) =>
    ['tcp', 'udp'].map((proto) => ({ type: 'in', action: 'ACCEPT', source, proto, dport: SERVICE_PORTS })),
  );
  return [
    // A service address only answers. No filter, here or elsewhere, needs to know that it is a machine's.
    ...served.map((source) => ({ type: 'out', action: 'DROP', source })),
    { type: 'out', action: 'DROP', dest: '::/0' },
    { type: 'out', action: 'DROP', proto: 'udp', dport: '67:68' },
    // To any address, because a host can have addresses that its API does not list.
    { type: 'out', action: 'DROP', proto: 'tcp', dport: API_PORT },
    { type: 'out', action: 'DROP', dest: hosts, proto: 'tcp', dport: HOST_TCP_PORTS },
    { type: 'out', action: 'DROP', dest: hosts, proto: 'udp', dport: HOST_UDP_PORTS },
    { type: 'in', action: 'ACCEPT', source: `+guest/${CLUSTER_SET}` },
    { type: 'in', action: 'ACCEPT', dest: address, proto: 'udp', dport: KUBESPAN_PORT },
    ...served.flatMap((dest) => clients.map((source) => ({ type: 'in', action: 'ACCEPT', source, dest }))),
    // A network that may reach Services often contains the machines of other clusters.
    { type: 'in', action: 'DROP', source: [...new Set([addresses[0], addresses.at(-1)])].join('-') },
    ...services,
  ];
}
