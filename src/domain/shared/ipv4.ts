/** IPv4 addresses as numbers, for arithmetic on ranges. */
import { fromByteArray, IPv4 } from 'ipaddr.js';

/** NaN unless the text is an IPv4 address in dotted decimal form. */
export function ipv4ToNumber(address: string): number {
  return IPv4.isValidFourPartDecimal(address)
    ? new DataView(Uint8Array.from(IPv4.parse(address).octets).buffer).getUint32(0)
    : NaN;
}

export function numberToIpv4(value: number): string {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return fromByteArray([...bytes]).toString();
}
