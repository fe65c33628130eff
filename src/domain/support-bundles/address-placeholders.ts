/** Replaces IP addresses and CIDRs with others that overlap in the same way, so that the planner judges them alike. */
import { NODE_LOCAL_API } from '../konnectivity/node-proxy';
import { parseNetwork, parseNetworks } from '../network/authorized-networks';
import type { Prefix } from '../shared/ip-address';

/** Networks that are constants of the planner, and the private ranges. An address in one of them stays in it. */
const FIXED = [
  '0.0.0.0/8',
  '10.96.0.0/12',
  '10.244.0.0/16',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '::',
  '::1',
  'fe80::/10',
  ...Object.values(NODE_LOCAL_API),
];

const bitsOf = ({ bytes, bits }: Prefix): string =>
  bytes
    .map((byte) => byte.toString(2).padStart(8, '0'))
    .join('')
    .slice(0, bits);

function printAddress(bits: string, length: number): string {
  const isIpv4 = length === 4;
  const groups = bits.padEnd(8 * length, '0').match(isIpv4 ? /.{8}/g : /.{16}/g) ?? [];
  return groups.map((group) => parseInt(group, 2).toString(isIpv4 ? 10 : 16)).join(isIpv4 ? '.' : ':');
}

/**
 * The first address that has a prefix continues it with a zero, whatever its real bit is. The result therefore shows only
 * how many leading bits an address shares with the others and with the fixed networks.
 */
export class AddressPlaceholders {
  /** Whether the bit after a prefix is inverted, by the address's length and that prefix. */
  private readonly inverts = new Map<string, boolean>();

  constructor() {
    for (const network of parseNetworks(FIXED)) {
      const bits = bitsOf(network);
      for (let index = 0; index < bits.length; index += 1) {
        this.inverts.set(`${network.bytes.length} ${bits.slice(0, index)}`, false);
      }
    }
  }

  /** Returns undefined unless the text is an address or a CIDR. */
  replace(text: string): string | undefined {
    const network = parseNetwork(text);
    if (network === undefined) {
      return undefined;
    }
    const real = bitsOf(network);
    let replaced = '';
    for (let index = 0; index < real.length; index += 1) {
      const key = `${network.bytes.length} ${real.slice(0, index)}`;
      const isSet = real[index] === '1';
      const isInverted = this.inverts.get(key) ?? isSet;
      this.inverts.set(key, isInverted);
      replaced += isSet === isInverted ? '0' : '1';
    }
    const address = printAddress(replaced, network.bytes.length);
    return text.includes('/') ? `${address}/${network.bits}` : address;
  }
}
