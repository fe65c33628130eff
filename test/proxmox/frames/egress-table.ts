/**
 * What strict isolation does to the frames of a machine in a private subnet. Under permissive isolation, all of them
 * arrive. Whatever its IP address, each frame goes to one of the probe's own devices.
 */
import type { Isolation } from '../../../src/agent/sdk/infra-provider';
import { dropped, inbound, outbound, passes, replyTo, type Address, type FrameCase } from './frame-table';

const QUORATE = '10.254.1.10';
const RESOLVER = '10.254.2.53';

export const STRICT: Isolation = {
  isStrict: true,
  endpoints: [
    { host: QUORATE, protocol: 'tcp', firstPort: 443, lastPort: 443 },
    { host: QUORATE, protocol: 'udp', firstPort: 50180, lastPort: 50180 },
    { host: QUORATE, protocol: 'tcp', firstPort: 20000, lastPort: 20099 },
  ],
};

export const egressSettings = (gateway: string): Record<string, string> => ({
  PROXMOX_NAMESERVERS: `${gateway},${RESOLVER}`,
  PROXMOX_EGRESS_CIDRS: '10.254.3.7/24,10.254.4.20/32',
});

/** Near both ends of each private network, and just outside it. */
const PRIVATE: readonly Address[] = [
  '10.0.0.9',
  '10.255.255.9',
  '100.64.0.9',
  '100.127.255.9',
  '169.254.0.9',
  '169.254.255.9',
  '172.16.0.9',
  '172.31.255.9',
  '192.168.0.9',
  '192.168.255.9',
];
const PUBLIC: readonly Address[] = [
  '11.0.0.9',
  '100.63.255.9',
  '100.128.0.9',
  '169.255.0.9',
  '172.15.255.9',
  '172.32.0.9',
  '192.169.0.9',
];

const CLIENT_QUERY = inbound('lan', 'udp', 30053);

export const EGRESS_FRAMES: readonly FrameCase[] = [
  ...PRIVATE.map((dest) => dropped(`HTTP to ${dest}`, outbound(dest, 'tcp', 80))),
  ...PUBLIC.map((dest) => passes(`HTTP to ${dest}`, outbound(dest, 'tcp', 80))),
  dropped('SMB to its own subnet', outbound('lan', 'tcp', 445)),
  dropped(
    'SMB from a control plane to its own subnet',
    outbound('lan', 'tcp', 445, { from: 'controlPlane' }),
  ),
  dropped('UDP to its own subnet', outbound('lan', 'udp', 161)),
  dropped('a ping to its own subnet', outbound('lan', 'icmp')),
  dropped('a broadcast', outbound('broadcast', 'udp', 161)),
  dropped('multicast DNS', outbound('224.0.0.251', 'udp', 5353)),
  dropped('multicast SSDP', outbound('239.255.255.250', 'udp', 1900)),
  dropped('HTTP to the gateway', outbound('gateway', 'tcp', 80)),
  passes('DNS to a private resolver', outbound(RESOLVER, 'udp', 53)),
  passes('DNS over TCP to a private resolver', outbound(RESOLVER, 'tcp', 53)),
  dropped('HTTP to a private resolver', outbound(RESOLVER, 'tcp', 80)),
  dropped('DNS to another private address', outbound('lan', 'udp', 53)),
  passes("Quorate's API", outbound(QUORATE, 'tcp', 443)),
  passes("Quorate's WireGuard port", outbound(QUORATE, 'udp', 50180)),
  passes("the first port of Quorate's range", outbound(QUORATE, 'tcp', 20000)),
  passes("the last port of Quorate's range", outbound(QUORATE, 'tcp', 20099)),
  dropped("the port after Quorate's range", outbound(QUORATE, 'tcp', 20100)),
  dropped("UDP to Quorate's TCP port", outbound(QUORATE, 'udp', 443)),
  dropped("SSH to Quorate's host", outbound(QUORATE, 'tcp', 22)),
  passes('KubeSpan to a private address', outbound('lan', 'udp', 51820)),
  dropped('TCP 51820 to a private address', outbound('lan', 'tcp', 51820)),
  passes('a listed network', outbound('10.254.3.200', 'tcp', 5000)),
  passes('a listed address', outbound('10.254.4.20', 'udp', 123)),
  dropped("a listed address's neighbor", outbound('10.254.4.21', 'udp', 123)),
  passes("a NodePort's answer to a private network", CLIENT_QUERY, replyTo(CLIENT_QUERY)),
];
