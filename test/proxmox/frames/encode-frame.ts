/** Builds Ethernet frames with valid checksums, because a firewall drops invalid packets for that reason alone. */
import { isIPv4 } from 'node:net';
import { INTERNET, type AddressedFrame } from './frame-site';

const TAG_TYPES = { '802.1Q': 0x8100, '802.1ad': 0x88a8, QinQ: 0x9100 };
const ETHER_TYPES = { ipv4: 0x0800, arp: 0x0806, rarp: 0x8035, ipv6: 0x86dd, experimental: 0x88b5 };
const PROTOCOLS = { icmp: 1, 'too-big': 1, tcp: 6, udp: 17, ndp: 58, ra: 58 };
const CHECKSUM_OFFSETS = { icmp: 2, 'too-big': 2, tcp: 16, udp: 6, ndp: 2, ra: 2 };
/** The code of a reply is one more. */
const ARP_REQUESTS = { arp: 1, rarp: 3 };
/** Neighbor discovery is valid only with this value. */
const HOP_LIMIT = 255;

type IpProtocol = keyof typeof PROTOCOLS;

const words = (...values: number[]): Buffer => Buffer.from(values.flatMap((one) => [one >> 8, one & 0xff]));

/** @param address IPv4, a MAC address, or IPv6 with all its digits. */
const bytesOf = (address: string): Buffer =>
  isIPv4(address)
    ? Buffer.from(address.split('.').map(Number))
    : Buffer.from(address.replaceAll(':', ''), 'hex');

/** @param payload has an even length, and ends the frame. */
export function encodeFrame(frame: AddressedFrame, payload: Buffer): Buffer {
  const tags = frame.tags.map(({ type, id }) => words(TAG_TYPES[type], id));
  return Buffer.concat([
    bytesOf(frame.destMac),
    bytesOf(frame.sourceMac),
    ...tags,
    ...bodyOf(frame, payload),
  ]);
}

function bodyOf(frame: AddressedFrame, payload: Buffer): Buffer[] {
  const { proto } = frame;
  const source = bytesOf(frame.source);
  const dest = bytesOf(frame.dest);
  if (proto === 'raw') {
    return [words(ETHER_TYPES.experimental), payload];
  }
  if (proto === 'arp' || proto === 'rarp') {
    const operation = ARP_REQUESTS[proto] + Number(frame.isReply);
    return [
      words(ETHER_TYPES[proto]),
      words(1, ETHER_TYPES.ipv4, 0x0604, operation),
      bytesOf(frame.arpMac),
      source,
      frame.isReply ? bytesOf(frame.destMac) : Buffer.alloc(6),
      dest,
      payload,
    ];
  }
  const segment = Buffer.concat([headerOf(proto, frame, payload.length), payload]);
  const pseudoHeader =
    PROTOCOLS[proto] === PROTOCOLS.icmp ? [] : [source, dest, words(PROTOCOLS[proto], segment.length)];
  segment.writeUInt16BE(checksumOf(Buffer.concat([...pseudoHeader, segment])), CHECKSUM_OFFSETS[proto]);
  if (!isIPv4(frame.source)) {
    const start = words(0x6000, 0, segment.length, (PROTOCOLS[proto] << 8) | HOP_LIMIT);
    return [words(ETHER_TYPES.ipv6), start, source, dest, segment];
  }
  return [words(ETHER_TYPES.ipv4), ipv4HeaderOf(proto, source, dest, segment.length), segment];
}

function ipv4HeaderOf(proto: IpProtocol, source: Buffer, dest: Buffer, length: number): Buffer {
  const start = words(0x4500, 20 + length, 0, 0, (HOP_LIMIT << 8) | PROTOCOLS[proto], 0);
  const header = Buffer.concat([start, source, dest]);
  header.writeUInt16BE(checksumOf(header), 10);
  return header;
}

/** TCP is a SYN, and ICMP an echo request. */
function headerOf(proto: IpProtocol, { sport, dport, source, dest }: AddressedFrame, length: number): Buffer {
  switch (proto) {
    case 'tcp':
      return words(sport, dport, 0, 1, 0, 0, 0x5002, 0xffff, 0, 0);
    case 'udp':
      return words(sport, dport, 8 + length, 0);
    case 'icmp':
      return words(0x0800, 0, sport, 1);
    case 'too-big':
      return Buffer.concat([
        words(0x0304, 0, 0, 576),
        ipv4HeaderOf('udp', bytesOf(dest), bytesOf(INTERNET), 8 + length),
        words(dport, sport, 8 + length, 0),
      ]);
    case 'ra':
      return words(0x8600, 0, 0, 0, 0, 0, 0, 0);
    case 'ndp':
      return Buffer.concat([words(0x8800, 0, 0, 0), bytesOf(source)]);
  }
}

function checksumOf(data: Buffer): number {
  let sum = 0;
  for (let offset = 0; offset < data.length; offset += 2) {
    sum += data.readUInt16BE(offset);
  }
  // In UDP, zero would mean that there is no checksum.
  return 0xffff - (sum % 0xffff);
}
