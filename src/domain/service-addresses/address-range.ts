/** The range from which a provider's service addresses are assigned. */
import { ipv4ToNumber, numberToIpv4 } from '../shared/ipv4';

export const MAX_SERVICE_ADDRESSES = 1024;

export interface AddressRange {
  readonly first: string;
  readonly last: string;
}

export const isIpv4 = (address: string): boolean => !Number.isNaN(ipv4ToNumber(address));

const sizeOf = ({ first, last }: AddressRange): number => ipv4ToNumber(last) - ipv4ToNumber(first) + 1;

export const isInRange = ({ first, last }: AddressRange, address: string): boolean =>
  ipv4ToNumber(address) >= ipv4ToNumber(first) && ipv4ToNumber(address) <= ipv4ToNumber(last);

export function listAddresses(range: AddressRange): string[] {
  const first = ipv4ToNumber(range.first);
  return Array.from({ length: sizeOf(range) }, (_, n) => numberToIpv4(first + n));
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
