/** IP addresses and CIDR prefixes, parsed as strictly as Go's `net/netip` does. */

export interface Prefix {
  /** 4 bytes for IPv4, 16 for IPv6. */
  readonly bytes: readonly number[];
  readonly bits: number;
}

const DECIMAL = /^(?:0|[1-9]\d{0,2})$/;

export const parseAddress = (text: string): number[] | undefined =>
  text.includes(':') ? parseV6(text) : parseV4(text);

function parseV4(text: string): number[] | undefined {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => DECIMAL.test(part) && Number(part) < 256)
    ? parts.map(Number)
    : undefined;
}

function parseV6(text: string): number[] | undefined {
  const bytesOf = (group: string): number[] =>
    /^[0-9a-f]{1,4}$/i.test(group)
      ? [parseInt(group, 16) >> 8, parseInt(group, 16) & 255]
      : (parseV4(group) ?? [NaN]);
  const halves = text.split('::').map((half) => (half === '' ? [] : half.split(':').flatMap(bytesOf)));
  const [head = [], tail = []] = halves;
  const missing = 16 - head.length - tail.length;
  const fits = halves.length === 1 ? missing === 0 : halves.length === 2 && missing > 0;
  const dot = text.indexOf('.');
  return fits && !halves.flat().includes(NaN) && (dot < 0 || dot > text.lastIndexOf(':'))
    ? [...head, ...Array<number>(missing).fill(0), ...tail]
    : undefined;
}

export function parsePrefix(text: string): Prefix | undefined {
  const [address = '', bits = '', ...rest] = text.split('/');
  const bytes = parseAddress(address);
  return bytes !== undefined && rest.length === 0 && DECIMAL.test(bits) && Number(bits) <= 8 * bytes.length
    ? { bytes, bits: Number(bits) }
    : undefined;
}

export function overlaps(a: Prefix, b: Prefix): boolean {
  const bits = Math.min(a.bits, b.bits);
  const agrees = (byte: number, index: number): boolean =>
    (byte ^ (b.bytes[index] ?? 0)) >> Math.min(8, Math.max(0, 8 * (index + 1) - bits)) === 0;
  return a.bytes.length === b.bytes.length && a.bytes.every(agrees);
}
