/** Decides about the first packet of a connection as Proxmox's firewall does, from a VM's stored options, sets and rules. */
import { BlockList, isIPv4 } from 'node:net';
import type { FakeVm, Fields, Firewall } from './cluster';

export interface Packet {
  readonly direction: 'in' | 'out';
  /** `ndp` is neighbor discovery, and `ra` a router advertisement. */
  readonly proto: 'tcp' | 'udp' | 'icmp' | 'arp' | 'ndp' | 'ra';
  readonly source: string;
  readonly dest: string;
  readonly dport?: number;
  readonly hasForeignMac?: boolean;
}

/** The address that Proxmox derives from the VM's MAC address, and adds to its IP filter. */
export const OWN_LINK_LOCAL = 'fe80::ff:fe00:1';

export function passes({ config, firewall }: FakeVm, packet: Packet): boolean {
  const { options, rules } = firewall;
  if (options['enable'] !== '1' || config['net0']?.includes('firewall=1') !== true) {
    return true;
  }
  if (options['dhcp'] !== '0' && isDhcpClient(packet)) {
    return true;
  }
  if (packet.direction === 'out' && isSpoofed(firewall, packet)) {
    return false;
  }
  if (packet.proto === 'arp' || (options['ndp'] !== '0' && ['ndp', 'ra'].includes(packet.proto))) {
    return true;
  }
  const policy =
    packet.direction === 'in' ? (options['policy_in'] ?? 'DROP') : (options['policy_out'] ?? 'ACCEPT');
  return (rules.find((rule) => matches(rule, packet, firewall))?.['action'] ?? policy) === 'ACCEPT';
}

const isDhcpClient = ({ proto, direction, dport = 0 }: Packet): boolean =>
  proto === 'udp' && (direction === 'out' ? [67, 547] : [68, 546]).includes(dport);

function isSpoofed({ options, sets }: Firewall, { proto, source, hasForeignMac = false }: Packet): boolean {
  const own = sets.get('ipfilter-net0');
  const isFiltered = own !== undefined || (options['ipfilter'] === '1' && proto !== 'arp');
  return (
    (hasForeignMac && options['macfilter'] !== '0') ||
    (proto === 'ra' && options['radv'] !== '1') ||
    (isFiltered && ![...(own ?? []), OWN_LINK_LOCAL].includes(source))
  );
}

function matches(rule: Fields, packet: Packet, { sets }: Firewall): boolean {
  const has = (key: 'source' | 'dest'): boolean => {
    const wanted = rule[key];
    const entries = wanted?.startsWith('+guest/')
      ? sets.get(wanted.slice('+guest/'.length))
      : wanted?.split(',');
    return wanted === undefined || (entries ?? []).some((entry) => contains(entry, packet[key]));
  };
  const hasPort = rule['dport']?.split(',').some((range) => {
    const [first = 0, last = first] = range.split(':').map(Number);
    return packet.dport !== undefined && packet.dport >= first && packet.dport <= last;
  });
  const isProto = (rule['proto'] ?? packet.proto) === packet.proto;
  const applies = rule['enable'] === '1' && rule['type'] === packet.direction;
  return applies && isProto && hasPort !== false && has('source') && has('dest');
}

function contains(entry: string, address: string): boolean {
  const [, first = '', last = first, bits] = /^([^-/]+)(?:-(.+)|\/(\d+))?$/.exec(entry) ?? [];
  const family = isIPv4(first) ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  if (bits === undefined) {
    list.addRange(first, last, family);
  } else {
    list.addSubnet(first, Number(bits), family);
  }
  return isIPv4(address) === isIPv4(first) && list.check(address, family);
}
