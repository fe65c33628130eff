/** Who sends which frame to whom, and whether it must arrive. Real hosts and the fake both answer this table. */

/** `worker` and `controlPlane` form one cluster, and the other two another. */
export const ROLES = ['worker', 'controlPlane', 'otherWorker', 'otherControlPlane'] as const;
export type Role = (typeof ROLES)[number];

/** `lan` is a bridge port without a firewall. It also stands for the gateway and for the hosts. */
export type Port = Role | 'lan';

/** `service` is a service address of the first cluster, and `released` one that it had before. */
export type Address =
  | Port
  | 'gateway'
  | 'host'
  | 'service'
  | 'released'
  | 'internet'
  | 'broadcast'
  | 'unspecified'
  | `${number}.${number}.${number}.${number}`;

export interface Tag {
  readonly type: '802.1Q' | '802.1ad' | 'QinQ';
  readonly id: number;
}

/**
 * `too-big` is an ICMP error about the receiver's UDP packet to the Internet. `ndp` is a neighbor advertisement, `ra` a
 * router advertisement, and `raw` has an experimental EtherType.
 */
export type Protocol = 'tcp' | 'udp' | 'icmp' | 'too-big' | 'arp' | 'rarp' | 'ndp' | 'ra' | 'raw';

export interface Frame {
  readonly from: Port;
  /** The frame is sent to this port's MAC address. */
  readonly to: Port;
  readonly proto: Protocol;
  /** The server's port. Each case has a client port of its own. */
  readonly port?: number;
  /** The frame goes from the server's port to the client's, or is an ARP reply. */
  readonly isReply?: true;
  /** By default, the address of `from`. */
  readonly source?: Address;
  /** By default, the address of `to`. */
  readonly dest?: Address;
  /** Uses link-local IPv6 addresses. */
  readonly isIpv6?: true;
  /** Outermost first. */
  readonly tags?: readonly Tag[];
  /** Where the frame has a MAC address that is not its sender's. */
  readonly foreignMac?: 'source' | 'arp';
  /** Replaces the MAC address of `to`. */
  readonly destMac?: string;
}

export interface FrameCase {
  readonly title: string;
  readonly arrives: boolean;
  /** Sent in this order. The verdict is about the last one. */
  readonly frames: readonly Frame[];
  /** The frame counts as arrived if the shared bridge has learned its foreign MAC address. */
  readonly isAboutLearning?: true;
}

type Details = Partial<Frame>;

export const passes = (title: string, ...frames: Frame[]): FrameCase => ({ title, arrives: true, frames });
export const dropped = (title: string, ...frames: Frame[]): FrameCase => ({ title, arrives: false, frames });
const notLearned = (title: string, frame: Frame, before: readonly Frame[] = []): FrameCase => ({
  ...dropped(title, ...before, { ...frame, foreignMac: 'source' }),
  isAboutLearning: true,
});

export function inbound(from: Port, proto: Protocol, port = 0, details: Details = {}): Frame {
  return { from, to: 'worker', proto, port, ...details };
}

export function outbound(dest: Address, proto: Protocol, port = 0, details: Details = {}): Frame {
  return { from: 'worker', to: 'lan', dest, proto, port, ...details };
}

/** The answer to a frame. */
export function replyTo({ from, to, source = from, dest = to, ...rest }: Frame): Frame {
  return { ...rest, from: to, to: from, source: dest, dest: source, isReply: true };
}

const IPV6: Details = { isIpv6: true };
const FROM_INTERNET: Details = { source: 'internet' };

const INBOUND: readonly FrameCase[] = [
  passes('the Talos API from its cluster', inbound('controlPlane', 'tcp', 50000)),
  passes('VXLAN from its cluster', inbound('controlPlane', 'udp', 4789)),
  passes('a ping from its cluster', inbound('controlPlane', 'icmp')),
  passes('KubeSpan from another cluster', inbound('otherWorker', 'udp', 51820)),
  passes('KubeSpan from the Internet', inbound('lan', 'udp', 51820, FROM_INTERNET)),
  passes('a NodePort from an allowed network', inbound('lan', 'tcp', 30080)),
  passes('HTTPS from an allowed network', inbound('lan', 'tcp', 443)),
  passes('ARP from the LAN', inbound('lan', 'arp')),
  passes('etcd within the other cluster', inbound('otherWorker', 'tcp', 2380, { to: 'otherControlPlane' })),
  passes(
    'the kubelet within the other cluster',
    inbound('otherControlPlane', 'tcp', 10250, { to: 'otherWorker' }),
  ),
  dropped('the Talos API from another cluster', inbound('otherWorker', 'tcp', 50000)),
  dropped('VXLAN from another cluster', inbound('otherWorker', 'udp', 4789)),
  dropped('etcd from another cluster', inbound('otherControlPlane', 'tcp', 2379, { to: 'controlPlane' })),
  dropped('a NodePort from another cluster in an allowed network', inbound('otherWorker', 'tcp', 30080)),
  dropped('a ping from another cluster', inbound('otherWorker', 'icmp')),
  dropped('TCP 51820 from another cluster', inbound('otherWorker', 'tcp', 51820)),
  dropped('the Talos API from an allowed network', inbound('lan', 'tcp', 50000)),
  dropped('the kubelet from an allowed network', inbound('lan', 'tcp', 10250)),
  dropped(
    "a control plane's NodePort from an allowed network",
    inbound('lan', 'tcp', 30080, { to: 'controlPlane' }),
  ),
  dropped('a NodePort from the Internet', inbound('lan', 'tcp', 30080, FROM_INTERNET)),
  dropped('an inbound DHCP offer', inbound('lan', 'udp', 68)),
  dropped('the Talos API over IPv6', inbound('lan', 'tcp', 50000, IPV6)),
  dropped('an inbound router advertisement', inbound('lan', 'ra', 0, IPV6)),
  dropped('an unknown EtherType from another cluster', inbound('otherWorker', 'raw')),
  dropped('an unknown EtherType from the LAN', inbound('lan', 'raw')),
];

const OUTBOUND: readonly FrameCase[] = [
  passes('HTTPS to the Internet', outbound('internet', 'tcp', 443)),
  passes('SSH to the Internet', outbound('internet', 'tcp', 22)),
  passes('DNS to the gateway', outbound('gateway', 'udp', 53)),
  passes('etcd to its cluster', outbound('controlPlane', 'tcp', 2380, { to: 'controlPlane' })),
  passes('ARP with its own address', outbound('gateway', 'arp')),
  passes("QEMU's announcement after a migration", outbound('lan', 'rarp')),
  dropped("Proxmox's API", outbound('host', 'tcp', 8006)),
  dropped("Proxmox's API at an unlisted address", outbound('lan', 'tcp', 8006)),
  dropped("Proxmox's API over IPv6", outbound('host', 'tcp', 8006, IPV6)),
  dropped("a host's SSH", outbound('host', 'tcp', 22)),
  dropped("a host's SSH over IPv6", outbound('host', 'tcp', 22, IPV6)),
  dropped("the gateway's SSH", outbound('gateway', 'tcp', 22)),
  dropped('Corosync', outbound('host', 'udp', 5405)),
  dropped('an outbound DHCP offer', outbound('broadcast', 'udp', 68)),
  dropped('an outbound DHCP request', outbound('broadcast', 'udp', 67, { source: 'unspecified' })),
  dropped('an outbound DHCPv6 offer', outbound('lan', 'udp', 546, IPV6)),
  dropped('an outbound router advertisement', outbound('lan', 'ra', 0, IPV6)),
  dropped('an outbound neighbor advertisement', outbound('lan', 'ndp', 0, IPV6)),
  dropped('an unknown EtherType to the LAN', outbound('lan', 'raw')),
];

const AS_MEMBER = inbound('otherWorker', 'udp', 4789, { source: 'controlPlane' });
const ARP_AS_GATEWAY = inbound('otherWorker', 'arp', 0, { source: 'gateway' });

const FORGED: readonly FrameCase[] = [
  dropped("another cluster with a member's address", AS_MEMBER),
  dropped('a forged source address', outbound('internet', 'tcp', 443, { source: 'otherWorker' })),
  dropped('a forged IPv6 source address', outbound('internet', 'tcp', 443, { ...IPV6, source: 'lan' })),
  dropped('a forged MAC address', outbound('internet', 'tcp', 443, { foreignMac: 'source' })),
  dropped("ARP with the gateway's address", ARP_AS_GATEWAY),
  dropped('ARP from a forged MAC address', outbound('gateway', 'arp', 0, { foreignMac: 'source' })),
  dropped('RARP from a forged MAC address', outbound('lan', 'rarp', 0, { foreignMac: 'source' })),
  dropped('RARP from another cluster', inbound('otherWorker', 'rarp')),
  dropped('ARP that announces a foreign MAC address', outbound('gateway', 'arp', 0, { foreignMac: 'arp' })),
  notLearned('learning a foreign MAC address from UDP', outbound('internet', 'udp', 53)),
  notLearned('learning a foreign MAC address from ARP', outbound('gateway', 'arp')),
  // A bridge handles these two link-local addresses apart from other traffic, and from each other.
  notLearned(
    'learning a foreign MAC address from LLDP',
    outbound('lan', 'raw', 0, { destMac: '01:80:c2:00:00:0e' }),
  ),
  notLearned(
    'learning a foreign MAC address from 802.1X',
    outbound('lan', 'raw', 0, { destMac: '01:80:c2:00:00:03' }),
  ),
];

const QUERY = outbound('internet', 'udp', 53);
const FLOW = [QUERY, replyTo(QUERY)];
const CLOSED_PORT = inbound('otherWorker', 'udp', 4789);

const ESTABLISHED: readonly FrameCase[] = [
  passes('a reply from the Internet', ...FLOW),
  passes('an established flow', ...FLOW, QUERY),
  dropped('a reply without a request', replyTo(QUERY)),
  dropped('a foreign MAC address on an established flow', ...FLOW, { ...QUERY, foreignMac: 'source' }),
  notLearned('learning a foreign MAC address from an established flow', QUERY, FLOW),
  dropped("another cluster's forged reply on an established flow", ...FLOW, {
    ...replyTo(QUERY),
    from: 'otherWorker',
  }),
  dropped("another cluster's forged request on an established flow", ...FLOW, {
    ...QUERY,
    from: 'otherWorker',
    source: 'worker',
  }),
  dropped("an established flow sent to another cluster's MAC address", ...FLOW, {
    ...QUERY,
    to: 'otherWorker',
  }),
  dropped(
    'a closed port after another cluster has forged its answer',
    CLOSED_PORT,
    { ...replyTo(CLOSED_PORT), from: 'otherWorker', to: 'lan' },
    CLOSED_PORT,
  ),
];

const errorFrom = (from: Port, details: Details = {}): Frame =>
  inbound(from, 'too-big', QUERY.port, { isReply: true, ...details });

/** A firewall that tracks connections passes an error about a flow from any sender. */
const ICMP_ERRORS: readonly FrameCase[] = [
  passes('an ICMP error from the gateway', ...FLOW, errorFrom('lan', { source: 'gateway' })),
  passes('an ICMP error from its cluster', ...FLOW, errorFrom('controlPlane')),
  dropped("an ICMP error from another cluster's worker", ...FLOW, errorFrom('otherWorker')),
  dropped("an ICMP error from another cluster's control plane", ...FLOW, errorFrom('otherControlPlane')),
  dropped(
    "an ICMP error from another cluster with the gateway's address",
    ...FLOW,
    errorFrom('otherWorker', { source: 'gateway' }),
  ),
];

const TO_SERVICE: Details = { dest: 'service' };
const AS_SERVICE: Details = { source: 'service' };
const ANNOUNCEMENT = outbound('service', 'arp', 0, AS_SERVICE);
const ARP_QUERY = inbound('lan', 'arp', 0, TO_SERVICE);
const ARP_REPLY = replyTo(ARP_QUERY);
const CLIENT_QUERY = inbound('lan', 'udp', 5353, TO_SERVICE);
const TENANT_QUERY = inbound('otherWorker', 'udp', 5353, TO_SERVICE);
const OTHER_NODE_PORT = outbound('otherWorker', 'tcp', 30080, { to: 'otherWorker', ...AS_SERVICE });

const SERVICE_ADDRESSES: readonly FrameCase[] = [
  passes("a service address's announcement by its cluster's worker", ANNOUNCEMENT),
  passes('an ARP request for a service address', ARP_QUERY),
  passes("an ARP reply for a service address from its cluster's worker", ARP_REPLY),
  passes(
    'any TCP port of a service address from an allowed network',
    inbound('lan', 'tcp', 8443, TO_SERVICE),
  ),
  passes('a service address from another cluster in an allowed network', TENANT_QUERY),
  passes("a service address's answer to an allowed network", CLIENT_QUERY, replyTo(CLIENT_QUERY)),
  passes("a service address's answer to another cluster", TENANT_QUERY, replyTo(TENANT_QUERY)),
  dropped(
    'a service address from the Internet',
    inbound('lan', 'tcp', 443, { ...FROM_INTERNET, ...TO_SERVICE }),
  ),
  dropped("a service address's announcement by another cluster", { ...ANNOUNCEMENT, from: 'otherWorker' }),
  dropped("a service address's announcement by another cluster with VLAN tag 0", {
    ...ANNOUNCEMENT,
    from: 'otherWorker',
    tags: [{ type: '802.1Q', id: 0 }],
  }),
  dropped("a service address's announcement by its control plane", { ...ANNOUNCEMENT, from: 'controlPlane' }),
  dropped('an ARP reply for a service address from another cluster', { ...ARP_REPLY, from: 'otherWorker' }),
  dropped("another cluster's forged answer from a service address", CLIENT_QUERY, {
    ...replyTo(CLIENT_QUERY),
    from: 'otherWorker',
  }),
  dropped("a service address sent to another cluster's MAC address", { ...CLIENT_QUERY, to: 'otherWorker' }),
  dropped("a released address's announcement", outbound('released', 'arp', 0, { source: 'released' })),
  dropped('an ARP reply for a released address', { ...ARP_REPLY, source: 'released' }),
  dropped('a released address from an allowed network', inbound('lan', 'tcp', 443, { dest: 'released' })),
  passes(
    "another cluster's NodePort from an allowed network",
    inbound('lan', 'tcp', 30080, { to: 'otherWorker' }),
  ),
  dropped("another cluster's NodePort from a service address", OTHER_NODE_PORT),
  dropped("another cluster's UDP NodePort from a service address", { ...OTHER_NODE_PORT, proto: 'udp' }),
  dropped(
    "another cluster's NodePort from a service address that it has reached",
    TENANT_QUERY,
    OTHER_NODE_PORT,
  ),
  dropped(
    'a connection from a service address to the Internet',
    outbound('internet', 'tcp', 443, AS_SERVICE),
  ),
];

const PRIORITY: Tag = { type: '802.1Q', id: 0 };
const SERVICE_PRIORITY: Tag = { type: '802.1ad', id: 0 };

/** Linux receives a frame as untagged if all its tags have the ID 0. */
const TAGGINGS: Readonly<Record<string, readonly Tag[]>> = {
  'VLAN tag 0': [PRIORITY],
  'VLAN tag 4001': [{ type: '802.1Q', id: 4001 }],
  'an 802.1ad tag': [SERVICE_PRIORITY],
  'a QinQ tag': [{ type: 'QinQ', id: 0 }],
  'two VLAN tags 0': [PRIORITY, PRIORITY],
  'an 802.1ad tag around VLAN tag 0': [SERVICE_PRIORITY, PRIORITY],
  'three VLAN tags 0': [PRIORITY, PRIORITY, PRIORITY],
};

const TAGGED: readonly FrameCase[] = Object.entries(TAGGINGS).flatMap(([name, tags]) => [
  dropped(`VXLAN from another cluster with ${name}`, { ...CLOSED_PORT, tags }),
  dropped(`a control plane from another cluster with ${name}`, { ...CLOSED_PORT, to: 'controlPlane', tags }),
  dropped(`another cluster with a member's address and ${name}`, { ...AS_MEMBER, tags }),
  dropped(`ARP with the gateway's address and ${name}`, { ...ARP_AS_GATEWAY, tags }),
  dropped(`a DHCP offer to the LAN with ${name}`, outbound('lan', 'udp', 68, { source: 'gateway', tags })),
  dropped(`Proxmox's API with ${name}`, outbound('host', 'tcp', 8006, { tags })),
  dropped(`the Talos API from the LAN with ${name}`, inbound('lan', 'tcp', 50000, { tags })),
]);

export const FRAMES: readonly FrameCase[] = [
  ...INBOUND,
  ...OUTBOUND,
  ...FORGED,
  ...ESTABLISHED,
  ...ICMP_ERRORS,
  ...SERVICE_ADDRESSES,
  ...TAGGED,
];
