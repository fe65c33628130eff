import { totalDiskBytes, type MachineShape } from '../sizes/size-tiers';
import { RESOURCE_KINDS, type DomainCapacity, type Resource, type ResourceKind } from './capacity-report';

export interface Demand {
  readonly shape: MachineShape;
  /** The machines take the place of others, as in a repair, a move or a restore. */
  readonly isRepair: boolean;
}

const needsOf = (shape: MachineShape): Record<ResourceKind, number> => ({
  memory: shape.memoryBytes,
  cpus: shape.cpus,
  storage: totalDiskBytes(shape),
  addresses: 1,
});

/** Places imagined machines, and remembers what they have taken. A shared resource is used up for all who share it. */
export class RoomLedger {
  private readonly taken = new Map<string, number>();

  /** How many more such machines the failure domain takes; Infinity if nothing limits them. */
  countRoom(domain: DomainCapacity, { shape, isRepair }: Demand): number {
    if (domain.problem !== undefined) {
      return 0;
    }
    const needs = needsOf(shape);
    return Math.min(...RESOURCE_KINDS.map((kind) => this.countIn(domain[kind], needs[kind], isRepair)));
  }

  /** Places up to `wanted` machines, at most `perDomain` in each failure domain, and returns how many fitted. */
  place(domains: readonly DomainCapacity[], demand: Demand, wanted: number, perDomain = Infinity): number {
    let placed = 0;
    for (const domain of domains) {
      const count = Math.min(this.countRoom(domain, demand), wanted - placed, perDomain);
      if (count === Infinity) {
        return Infinity;
      }
      this.take(domain, demand.shape, count);
      placed += count;
    }
    return placed;
  }

  copy(): RoomLedger {
    const copy = new RoomLedger();
    this.taken.forEach((amount, id) => copy.taken.set(id, amount));
    return copy;
  }

  private countIn(resource: Resource | undefined, need: number, isRepair: boolean): number {
    if (resource === undefined || need === 0) {
      return Infinity;
    }
    const { id, available, machineLimit = Infinity, exemptsRepairs = false } = resource;
    if (need > machineLimit) {
      return 0;
    }
    return available === undefined || (isRepair && exemptsRepairs)
      ? Infinity
      : Math.max(0, Math.floor((available - (this.taken.get(id) ?? 0)) / need));
  }

  private take(domain: DomainCapacity, shape: MachineShape, count: number): void {
    const needs = needsOf(shape);
    for (const kind of RESOURCE_KINDS) {
      const id = domain[kind]?.id;
      if (id !== undefined) {
        this.taken.set(id, (this.taken.get(id) ?? 0) + needs[kind] * count);
      }
    }
  }
}
