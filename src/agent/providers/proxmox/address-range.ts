/** The IPv4 addresses that machines get. */
import { isIPv4 } from 'node:net';
import { ipv4ToNumber, numberToIpv4 } from '../../../domain/shared/ipv4';

export const MAX_ADDRESSES = 1024;

export interface AddressRange {
  readonly addresses: readonly string[];
  readonly prefixLength: number;
}

/** Parses `FIRST-LAST/PREFIX`. Returns undefined unless all addresses are host addresses of one subnet. */
export function parseAddressRange(text: string): AddressRange | undefined {
  const [, from = '', to = '', bits] = /^([\d.]+)-([\d.]+)\/(\d{1,2})$/.exec(text) ?? [];
  const prefixLength = Number(bits);
  if (!isIPv4(from) || !isIPv4(to) || prefixLength < 8 || prefixLength > 30) {
    return undefined;
  }
  const first = ipv4ToNumber(from);
  const last = ipv4ToNumber(to);
  const size = 2 ** (32 - prefixLength);
  const network = first - (first % size);
  if (first === network || last < first || last >= network + size - 1 || last - first >= MAX_ADDRESSES) {
    return undefined;
  }
  return {
    addresses: Array.from({ length: last - first + 1 }, (_, n) => numberToIpv4(first + n)),
    prefixLength,
  };
}

/** Clears the host bits of an IPv4 CIDR. */
export function networkOf(cidr: string): string {
  const [address = '', bits] = cidr.split('/');
  const value = ipv4ToNumber(address);
  return `${numberToIpv4(value - (value % 2 ** (32 - Number(bits))))}/${Number(bits)}`;
}

export function isInSubnet({ addresses, prefixLength }: AddressRange, address: string): boolean {
  const subnetOf = (one: string): number => ipv4ToNumber(one) >>> (32 - prefixLength);
  return isIPv4(address) && subnetOf(address) === subnetOf(addresses[0] ?? '');
}

/** Whether an address lies in the range's subnet, but not in the range, as a gateway does. */
export const isBeside = (range: AddressRange, address: string): boolean =>
  isInSubnet(range, address) && !range.addresses.includes(address);
