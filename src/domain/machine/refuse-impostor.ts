/**
 * Addresses change hands: what answers at that of a machine may be another one of its cluster, certificates and all, and
 * would be wiped or upgraded in its place. Each tells its own UUID (SMBIOS), by which its provider reports it.
 */
import type { MachineFacts } from './machine-facts';

/** What was seen of the machine itself: of one that only has its address, nothing. */
export function refuseImpostor(id: string, facts: MachineFacts): MachineFacts {
  const { uuid } = facts;
  return uuid === undefined || isSameMachine(id, uuid)
    ? facts
    : { contact: 'unreachable', answeredBy: uuid, error: `machine ${uuid} has this address` };
}

/** Firmware before SMBIOS 2.6 writes the first three fields the other way round, and not everybody who reads them minds. */
export function isSameMachine(id: string, uuid: string): boolean {
  const [a, b] = [uuid.toLowerCase(), id.toLowerCase()];
  return a === b || swapped(a) === b;
}

const swapped = (uuid: string): string =>
  uuid
    .split('-')
    .map((field, index) => (index < 3 ? (field.match(/../g) ?? []).reverse().join('') : field))
    .join('-');
