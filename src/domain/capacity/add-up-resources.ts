/** Sums what providers report and what Quorate has placed. */
import { totalDiskBytes } from '../sizes/size-tiers';
import type { DomainCapacity, Resource, ResourceKind } from './capacity-report';
import type { MachineGroup } from './count-room';

export interface ResourceTotal {
  readonly total: number;
  readonly promised: number;
  /** Null if a provider does not limit the sum. */
  readonly available: number | null;
}

export interface PlacedTotal {
  readonly machines: number;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
}

const sum = <T>(items: readonly T[], amountOf: (item: T) => number): number =>
  items.reduce((total, item) => total + amountOf(item), 0);

/** Counts a shared resource once, as its first failure domain reports it. Null if none reports this kind. */
export function addUpResource(domains: readonly DomainCapacity[], kind: ResourceKind): ResourceTotal | null {
  const distinct = new Map<string, Resource>();
  for (const { [kind]: resource, problem } of domains) {
    if (resource !== undefined && problem === undefined && !distinct.has(resource.id)) {
      distinct.set(resource.id, resource);
    }
  }
  const resources = [...distinct.values()];
  const isLimited = resources.every(({ available }) => available !== undefined);
  return resources.length === 0
    ? null
    : {
        total: sum(resources, ({ total }) => total),
        promised: sum(resources, ({ promised }) => promised),
        available: isLimited ? sum(resources, ({ available = 0 }) => available) : null,
      };
}

/** One failure domain's own figures. A closed one still shows what it holds, so that an operator can watch it empty. */
export function resourceOf(domain: DomainCapacity, kind: ResourceKind): ResourceTotal | null {
  const resource = domain[kind];
  return domain.isOnlyClosed === true && resource !== undefined
    ? { total: resource.total, promised: resource.promised, available: 0 }
    : addUpResource([domain], kind);
}

export const addUpPlaced = (groups: readonly MachineGroup[]): PlacedTotal => ({
  machines: sum(groups, ({ machines }) => machines),
  cpus: sum(groups, ({ machines, shape }) => machines * shape.cpus),
  memoryBytes: sum(groups, ({ machines, shape }) => machines * shape.memoryBytes),
  diskBytes: sum(groups, ({ machines, shape }) => machines * totalDiskBytes(shape)),
});
