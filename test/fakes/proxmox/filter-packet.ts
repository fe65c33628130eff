/**
 * Decides about packets and frames as a host with a plain bridge and the iptables firewall does, from the VMs' stored
 * options, sets and rules. Its verdicts on the table of frames are those of real hosts, with and without the guard.
 */
import { BlockList, isIPv4 } from 'node:net';
import { CLUSTER_SET, SERVICE_SET } from '../../../src/agent/providers/proxmox/isolation/firewall-rules';
import { propertyOf } from '../../../src/agent/providers/proxmox/vm-config';
import {
  addressFrames,
  INTERNET,
  linkLocalOf,
  type AddressedFrame,
  type FrameSite,
} from '../../proxmox/frames/frame-site';
import type { FrameCase, Port } from '../../proxmox/frames/frame-table';
import type { FakeCluster, FakeVm, Fields, Firewall } from './cluster';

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

/** Whether the frame of each title arrives. */
export function fakeFrames(
  fake: FakeCluster,
  site: FrameSite,
  table: readonly FrameCase[],
): Record<string, boolean> {
  const { guard } = fake.host(site.host);
  const hasGuard = guard !== 'absent';
  const dropsErrors = guard === 'running' || guard === 'stopped';
  const vmAt = (port: Port): FakeVm | undefined =>
    port === 'lan' ? undefined : fake.vms.get(site.machines[port].vmid);
  const verdicts = table.map((one) => {
    const flows = new Set<string>();
    let hasArrived = false;
    for (const frame of addressFrames(site, one, 40_000)) {
      const peer = frame.proto === 'too-big' ? INTERNET : frame.source;
      const isEstablished = flows.has(flowOf(frame.dest, frame.dport, peer, frame.sport));
      const crosses = (port: Port, direction: Packet['direction']): boolean => {
        const vm = vmAt(port);
        const isRefused = vm !== undefined && hasGuard && !passesGuard(vm, frame, direction);
        if (vm === undefined || isRefused) {
          return !isRefused;
        }
        // A host's firewall has rules only for the VMs whose configs are there.
        return vm.host === site.host
          ? passesFirewall(vm, frame, direction, isEstablished)
          : guard !== 'running' || passesOnArrival(vm.firewall.sets.get(CLUSTER_SET) ?? [], frame);
      };
      // The host tracks a flow from the first bridge that it crosses, even if the receiver's firewall drops it.
      const hasLeft = crosses(frame.from, 'out');
      if (hasLeft) {
        flows.add(flowOf(frame.source, frame.sport, frame.dest, frame.dport));
      }
      const isDropped = dropsErrors && isErrorBetweenClusters(frame, vmAt(frame.from), vmAt(frame.to));
      hasArrived = hasLeft && !isDropped && (one.isAboutLearning === true || crosses(frame.to, 'in'));
    }
    return [one.title, hasArrived] as const;
  });
  return Object.fromEntries(verdicts);
}

const flowOf = (...ends: (string | number)[]): string => ends.join(' ');

const hasMac = ({ config }: Pick<FakeVm, 'config'>, mac: string): boolean =>
  config['net0']?.toLowerCase().includes(mac) === true;

/** The guard drops these too. A port without a machine has no config. */
export function isErrorBetweenClusters(
  { proto }: AddressedFrame,
  ...ends: (Pick<FakeVm, 'config'> | undefined)[]
): boolean {
  const clusters = ends.flatMap((vm) => propertyOf(vm?.config['smbios1'], 'sku') ?? []);
  return proto === 'too-big' && new Set(clusters).size > 1;
}

export function passesGuard(
  vm: Pick<FakeVm, 'config'> & { readonly firewall: Pick<Firewall, 'sets'> },
  frame: AddressedFrame,
  direction: Packet['direction'],
): boolean {
  const isOwn = (address: string): boolean =>
    vm.config['ipconfig0']?.includes(`ip=${address}/`) === true ||
    vm.firewall.sets.get(SERVICE_SET)?.includes(address) === true;
  if (frame.tags.length > 0 || frame.proto === 'raw') {
    return false;
  }
  if (frame.proto === 'rarp') {
    return direction === 'out' && hasMac(vm, frame.sourceMac);
  }
  return direction === 'in'
    ? frame.proto === 'arp' || isOwn(frame.dest)
    : isOwn(frame.source) && hasMac(vm, frame.sourceMac) && hasMac(vm, frame.arpMac);
}

/** What the guard lets pass while a machine has no firewall on the host that it migrates to. */
export function passesOnArrival(
  members: readonly string[],
  { proto, source, dest, dport }: AddressedFrame,
): boolean {
  const memberEnds = [source, dest].filter((address) => members.includes(address)).length;
  const isKubeSpan = proto === 'udp' && dport === 51820;
  return proto === 'arp' || proto === 'rarp' || memberEnds >= (isKubeSpan ? 1 : 2);
}

function passesFirewall(
  vm: FakeVm,
  { proto, tags, source, dest, dport, sourceMac }: AddressedFrame,
  direction: Packet['direction'],
  isEstablished: boolean,
): boolean {
  const hasForeignMac = direction === 'out' && !hasMac(vm, sourceMac);
  if (!hasFirewall(vm)) {
    return true;
  }
  // These frames skip iptables, and ebtables checks only their sender's MAC address.
  if (tags.length > 0 || proto === 'raw' || proto === 'rarp') {
    return !hasForeignMac || vm.firewall.options['macfilter'] === '0';
  }
  if (isEstablished || proto === 'too-big') {
    return isEstablished;
  }
  const isOwnLinkLocal = direction === 'out' && source === linkLocalOf(sourceMac);
  const packet = {
    direction,
    proto,
    source: isOwnLinkLocal ? OWN_LINK_LOCAL : source,
    dest,
    dport,
    hasForeignMac,
  };
  return passes(vm, packet);
}

const hasFirewall = ({ config, firewall }: FakeVm): boolean =>
  firewall.options['enable'] === '1' && config['net0']?.includes('firewall=1') === true;

/** Decides about the first packet of a connection, without a VLAN tag. */
export function passes(vm: FakeVm, packet: Packet): boolean {
  const { firewall } = vm;
  const { options, rules } = firewall;
  if (!hasFirewall(vm)) {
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
