/** Which addresses a CIDR, or a list of them, contains. */
import type { Prefix } from '../shared/ip-address';

/** Clears the bits after the prefix. */
export const masked = ({ bytes, bits }: Prefix): Prefix => ({
  bits,
  bytes: bytes.map((byte, index) => byte & (0xff00 >> Math.min(8, Math.max(0, bits - 8 * index)))),
});

export function printPrefix({ bytes, bits }: Prefix): string {
  if (bytes.length === 4) {
    return `${bytes.join('.')}/${bits}`;
  }
  const groups = Array.from({ length: 8 }, (_, at) => 256 * (bytes[2 * at] ?? 0) + (bytes[2 * at + 1] ?? 0));
  const address = groups.map((group) => group.toString(16)).join(':');
  return `${address.replace(/(?:^|:)0(?::0)+$/, '::')}/${bits}`;
}

function addressesOf(network: Prefix): { readonly first: bigint; readonly end: bigint } {
  const first = masked(network).bytes.reduce((sum, byte) => 256n * sum + BigInt(byte), 0n);
  return { first, end: first + (1n << BigInt(8 * network.bytes.length - network.bits)) };
}

/** Whether the networks together contain every address of `wanted`. */
export function covers(networks: readonly Prefix[], wanted: Prefix): boolean {
  const ranges = networks
    .filter(({ bytes }) => bytes.length === wanted.bytes.length)
    .map(addressesOf)
    .sort((a, b) => Number(a.first - b.first));
  const all = addressesOf(wanted);
  const firstGap = ranges.reduce(
    (next, { first, end }) => (first <= next && end > next ? end : next),
    all.first,
  );
  return firstGap >= all.end;
}
