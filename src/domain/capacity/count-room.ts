/** Counts what still fits. A count is null if the provider reports no limit. */
import type { MachineShape, TierResources } from '../sizes/size-tiers';
import type { DomainCapacity } from './capacity-report';
import { RoomLedger } from './room-ledger';

type Domains = readonly DomainCapacity[];

/** Machines that are created together: a control plane, or one worker. */
export interface MachineGroup {
  readonly machines: number;
  readonly shape: MachineShape;
}

export interface GroupRoom {
  readonly fits: number | null;
  /** How many of them fit with each machine in a failure domain of its own. */
  readonly spread: number | null;
}

export function countGroups(domains: Domains, { machines, shape }: MachineGroup): GroupRoom {
  const demand = { shape, isRepair: false };
  const fits = Math.floor(new RoomLedger().place(domains, demand, Infinity) / machines);
  if (fits === Infinity) {
    return { fits: null, spread: null };
  }
  // Groups can be spread if their machines fit while no failure domain has more of them than there are groups.
  let least = 0;
  let most = fits;
  while (least < most) {
    const groups = least + Math.ceil((most - least) / 2);
    if (new RoomLedger().place(domains, demand, groups * machines, groups) === groups * machines) {
      least = groups;
    } else {
      most = groups - 1;
    }
  }
  return { fits, spread: least };
}

/** How many control planes of one size fit on all these providers together. Each lies on one provider. */
export function countFleetRoom(
  providers: readonly Domains[],
  { machines, shape }: TierResources,
): number | null {
  const demand = { shape, isRepair: false };
  const ledger = new RoomLedger();
  let total = 0;
  for (const domains of providers) {
    const fits = Math.floor(ledger.copy().place(domains, demand, Infinity) / machines);
    if (fits === Infinity) {
      return null;
    }
    ledger.place(domains, demand, fits * machines);
    total += fits;
  }
  return providers.length === 0 ? null : total;
}

/** How many of these control planes a provider can take over. Large ones are placed first. */
export function countTakenOver(domains: Domains, groups: readonly MachineGroup[]): number {
  let ledger = new RoomLedger();
  let fitted = 0;
  for (const { machines, shape } of largestFirst(groups)) {
    const attempt = ledger.copy();
    if (attempt.place(domains, { shape, isRepair: true }, machines) === machines) {
      ledger = attempt;
      fitted += 1;
    }
  }
  return fitted;
}

export const largestFirst = <T extends MachineGroup>(groups: readonly T[]): T[] =>
  [...groups].sort(
    (a, b) => b.shape.memoryBytes - a.shape.memoryBytes || b.shape.diskBytes - a.shape.diskBytes,
  );
