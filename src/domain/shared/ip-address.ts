/** IP addresses and CIDR prefixes, parsed as strictly as Go's `net/netip` does. */
import { fromByteArray, isValid, parse } from 'ipaddr.js';
import { z } from 'zod';

export interface Prefix {
  /** 4 bytes for IPv4, 16 for IPv6. */
  readonly bytes: readonly number[];
  readonly bits: number;
}

const DECIMAL = /^(?:0|[1-9]\d{0,2})$/;

/** Unlike ipaddr.js, this refuses octal and hexadecimal IPv4, omitted parts and zones. */
const Address = z.union([z.ipv4(), z.ipv6()]);

export function parseAddress(text: string): number[] | undefined {
  // Without a group in front, ipaddr.js would read ::1.2.3.4 as ::ffff:1.2.3.4.
  const explicit = text.replace(/^::(?=\d+\.)/, '0::');
  return Address.safeParse(text).success && isValid(explicit) ? parse(explicit).toByteArray() : undefined;
}

export function parsePrefix(text: string): Prefix | undefined {
  const [address = '', bits = '', ...rest] = text.split('/');
  const bytes = parseAddress(address);
  return bytes !== undefined && rest.length === 0 && DECIMAL.test(bits) && Number(bits) <= 8 * bytes.length
    ? { bytes, bits: Number(bits) }
    : undefined;
}

export const overlaps = (a: Prefix, b: Prefix): boolean =>
  a.bytes.length === b.bytes.length &&
  fromByteArray([...a.bytes]).match(fromByteArray([...b.bytes]), Math.min(a.bits, b.bits));
