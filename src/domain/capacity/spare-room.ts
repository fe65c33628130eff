/** Whether a provider can lend an upgrade a machine, which it could do without. */
import type { MachineShape } from '../sizes/size-tiers';
import type { DomainCapacity } from './capacity-report';
import { largestFirst } from './count-room';
import { RoomLedger } from './room-ledger';

/** `spare`: an upgrade may request a machine. `needed`: a repair or a restore was refused for lack of room. */
export type ProviderRoom = 'spare' | 'none' | 'needed';

export interface RequestedMachine {
  readonly shape: MachineShape;
  /** The provider's latest report may not count it yet. */
  readonly isUnreported: boolean;
}

/** The machine must fit beside those on their way, and beside a replacement for the provider's largest one. */
export function hasSpareRoom(
  domains: readonly DomainCapacity[],
  requested: readonly RequestedMachine[],
  shape: MachineShape,
): boolean {
  const ledger = new RoomLedger();
  const groups = largestFirst(requested.map((one) => ({ ...one, machines: 1 })));
  const place = (one: MachineShape, isRepair: boolean): boolean =>
    ledger.place(domains, { shape: one, isRepair }, 1) === 1;
  for (const coming of groups.filter(({ isUnreported }) => isUnreported)) {
    place(coming.shape, false);
  }
  return place(groups[0]?.shape ?? shape, true) && place(shape, false);
}
