/**
 * Addresses are reused, so another machine of the same cluster may answer and be wiped or upgraded by mistake. The SMBIOS
 * UUID detects this.
 */
import type { MachineFacts } from './machine-facts';

/** Treats the machine as unreachable if another one answered. */
export function refuseImpostor(id: string, facts: MachineFacts): MachineFacts {
  const { uuid } = facts;
  return uuid === undefined || isSameMachine(id, uuid)
    ? facts
    : { contact: 'unreachable', answeredBy: uuid, error: `machine ${uuid} has this address` };
}

/** Firmware before SMBIOS 2.6 byte-swaps the UUID's first three fields, and not every reader corrects that. */
export function isSameMachine(id: string, uuid: string): boolean {
  const a = uuid.toLowerCase();
  const b = id.toLowerCase();
  return a === b || swapped(a) === b;
}

const swapped = (uuid: string): string =>
  uuid
    .split('-')
    .map((field, index) => (index < 3 ? (field.match(/../g) ?? []).reverse().join('') : field))
    .join('-');
