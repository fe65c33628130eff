import type { DomainCapacity } from '../../src/domain/capacity/capacity-report';
import { GIB } from '../../src/domain/shared/units';

/** A host that has `freeGib` of 64 GiB left. Hosts of one name are the same host. */
export const aHost = (name: string, freeGib: number, more: Partial<DomainCapacity> = {}): DomainCapacity => ({
  name,
  memory: { id: `memory ${name}`, total: 64 * GIB, promised: (64 - freeGib) * GIB, available: freeGib * GIB },
  ...more,
});
