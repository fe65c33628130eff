/** The range from which a provider's service addresses are assigned. */
import { parseAddress } from '../shared/ip-address';

export const MAX_SERVICE_ADDRESSES = 1024;

export interface AddressRange {
  readonly first: string;
  readonly last: string;
}

/** NaN unless the text is an IPv4 address. */
function toNumber(address: string): number {
  const bytes = parseAddress(address);
  return bytes?.length === 4 ? bytes.reduce((sum, byte) => sum * 256 + byte, 0) : NaN;
}

const toAddress = (value: number): string => [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join('.');

export const isIpv4 = (address: string): boolean => !Number.isNaN(toNumber(address));

const sizeOf = ({ first, last }: AddressRange): number => toNumber(last) - toNumber(first) + 1;

export const isInRange = ({ first, last }: AddressRange, address: string): boolean =>
  toNumber(address) >= toNumber(first) && toNumber(address) <= toNumber(last);

export function listAddresses(range: AddressRange): string[] {
  const first = toNumber(range.first);
  return Array.from({ length: sizeOf(range) }, (_, n) => toAddress(first + n));
}

export interface AddressUsers {
  /** The ranges of the other providers. */
  readonly ranges: readonly (AddressRange & { readonly provider: string })[];
  /** The addresses of the platform's machines. */
  readonly machines: readonly string[];
  /** The addresses at which Quorate is reached. */
  readonly own: readonly string[];
}

/** Returns why no address may be assigned from the range. Only operators see that. */
export function refuseRange(
  range: AddressRange,
  { ranges, machines, own }: AddressUsers,
): string | undefined {
  if (!(sizeOf(range) >= 1 && sizeOf(range) <= MAX_SERVICE_ADDRESSES)) {
    return `the range of service addresses must have 1 to ${MAX_SERVICE_ADDRESSES} IPv4 addresses`;
  }
  const within = (addresses: readonly string[], whose: string): string[] =>
    addresses.filter((one) => isInRange(range, one)).map((one) => `contains ${one}, which ${whose} has`);
  const [conflict] = [
    ...within(own, 'Quorate'),
    ...within(machines, 'a machine'),
    ...ranges
      .filter((other) => isInRange(range, other.first) || isInRange(other, range.first))
      .map(({ provider }) => `overlaps that of provider ${provider}`),
  ];
  return conflict && `the range of service addresses ${conflict}; choose unused addresses`;
}
