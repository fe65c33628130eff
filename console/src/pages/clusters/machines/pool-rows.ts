import type { Schemas } from '../../../api/client';

type Pool = Schemas['Cluster']['pools'][number];
type Machine = Pick<Schemas['ClusterMachine'], 'role' | 'set'>;

export interface PoolRow<M> {
  readonly name: string;
  /** Undefined for a pool that has left the template. It stays until its machines are gone. */
  readonly pool: Pool | undefined;
  readonly machines: readonly M[];
}

/** Every pool of the template, also an empty one, and then those that are being removed. */
export function poolRows<M extends Machine>(pools: readonly Pool[], machines: readonly M[]): PoolRow<M>[] {
  const workers = machines.filter(({ role }) => role === 'worker');
  const names = new Set([...pools.map(({ name }) => name), ...workers.map(({ set }) => set)]);
  return [...names].map((name) => ({
    name,
    pool: pools.find((one) => one.name === name),
    machines: workers.filter(({ set }) => set === name),
  }));
}
