import { isInRange, listAddresses, type AddressRange } from './address-range';
import { isAssigned } from './assignment';
import { freeAddresses } from './free-addresses';
import type { AddressFacts } from './plan-addresses';

export interface RangeUse extends AddressRange {
  readonly assigned: number;
  /** Neither assigned nor free. */
  readonly resting: number;
  readonly free: number;
}

/** Null if the provider assigns no service addresses. */
export function countRange(providerId: string, facts: AddressFacts): RangeUse | null {
  const provider = facts.providers.find(({ id }) => id === providerId);
  if (provider === undefined || provider.range === null) {
    return null;
  }
  const { range, restsFrom, isVerified } = provider;
  const assigned = facts.assignments.filter((one) => isAssigned(one) && isInRange(range, one.address)).length;
  const free = isVerified ? freeAddresses({ ...facts, range, restsFrom }, {}).length : 0;
  return { ...range, assigned, resting: listAddresses(range).length - assigned - free, free };
}
