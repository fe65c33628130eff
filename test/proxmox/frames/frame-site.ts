/** Gives the table's frames the addresses of one site. */
import { isIPv4 } from 'node:net';
import type { Address, Frame, FrameCase, Port, Protocol, Role, Tag } from './frame-table';

export interface FrameMachine {
  readonly vmid: number;
  readonly mac: string;
  readonly address: string;
}

/** Four stopped machines on one host, whose workers offer Services to their whole subnet. */
export interface FrameSite {
  readonly host: string;
  /** The machines' configs are still on this other host, as they are while they migrate. */
  readonly migratesFrom?: string;
  readonly hostAddress: string;
  readonly gateway: string;
  readonly bridge: string;
  /** Empty means untagged. */
  readonly vlan: string;
  /** A free address of the machines' subnet, outside their range. */
  readonly lanAddress: string;
  /** The service address of the worker's cluster, and one that it has released. */
  readonly serviceAddress: string;
  readonly releasedAddress: string;
  readonly machines: Readonly<Record<Role, FrameMachine>>;
}

export interface AddressedFrame {
  readonly from: Port;
  readonly to: Port;
  readonly sourceMac: string;
  readonly destMac: string;
  /** The sender's MAC address inside an ARP packet. */
  readonly arpMac: string;
  readonly tags: readonly Tag[];
  readonly proto: Protocol;
  readonly isReply: boolean;
  readonly source: string;
  readonly dest: string;
  readonly sport: number;
  readonly dport: number;
}

const LAN_MAC = '02:51:00:00:00:01';
/** Reserved for benchmarks, so that it is in no site's subnet. */
export const INTERNET = '198.18.0.9';
const DHCP_PEER_PORTS: Readonly<Record<number, number>> = { 67: 68, 68: 67, 546: 547 };

const macOf = (site: FrameSite, port: Port): string =>
  port === 'lan' ? LAN_MAC : site.machines[port].mac.toLowerCase();

/** The address that IPv6 derives from a MAC address, with all eight groups. */
export function linkLocalOf(mac: string): string {
  const bytes = Buffer.from(mac.replaceAll(':', ''), 'hex');
  bytes.writeUInt8(bytes.readUInt8(0) ^ 2, 0);
  const id = `${bytes.toString('hex', 0, 3)}fffe${bytes.toString('hex', 3)}`;
  return `fe80:0000:0000:0000${id.replace(/.{4}/g, ':$&')}`;
}

function addressOf(site: FrameSite, name: Address, { isIpv6 }: Frame): string {
  if (isIPv4(name)) {
    return name;
  }
  const { gateway, hostAddress: host, lanAddress: lan } = site;
  const others = {
    gateway,
    host,
    lan,
    service: site.serviceAddress,
    released: site.releasedAddress,
    internet: INTERNET,
    broadcast: '255.255.255.255',
    unspecified: '0.0.0.0',
  };
  if (name in others) {
    return isIpv6 ? linkLocalOf(LAN_MAC) : others[name as keyof typeof others];
  }
  const { mac, address } = site.machines[name as Role];
  return isIpv6 ? linkLocalOf(mac) : address;
}

/** @param clientPort also selects the foreign MAC address, so that no two cases share a flow or a bridge's entry. */
export function addressFrames(
  site: FrameSite,
  { frames }: Pick<FrameCase, 'frames'>,
  clientPort: number,
): AddressedFrame[] {
  const foreignMac = `02:51:00:01${clientPort.toString(16).padStart(4, '0').replace(/../g, ':$&')}`;
  return frames.map((frame) => {
    const { from, to, proto, port = 0, tags = [] } = frame;
    const client = DHCP_PEER_PORTS[port] ?? clientPort;
    return {
      from,
      to,
      sourceMac: frame.foreignMac === 'source' ? foreignMac : macOf(site, from),
      destMac: frame.destMac ?? macOf(site, to),
      arpMac: frame.foreignMac === 'arp' ? foreignMac : macOf(site, from),
      tags,
      proto,
      isReply: frame.isReply === true,
      source: addressOf(site, frame.source ?? from, frame),
      dest: addressOf(site, frame.dest ?? to, frame),
      sport: frame.isReply ? port : client,
      dport: frame.isReply ? client : port,
    };
  });
}
