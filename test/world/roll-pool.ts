/** A tenant replaces the workers of a pool, by a change of class or by a swap of pools. */
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import type { IncidentTarget, LivingCluster } from './incident-target';
import { withWorkers } from './universe/orders';

const MINUTE = 60_000;
/** The time for a new pool's workers to join. */
const JOIN_MS = 5 * MINUTE;

/** The low bits of `luck` choose a swap, a surge of 0 and a blocking budget. A cluster without workers first gets two. */
export async function rollPool(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, budgets, database } = world;
  const [isSwap, hasNoSurge, isBlocked] = [1, 2, 4].map((bit) => (Math.floor(luck * 8) & bit) > 0);
  const roll = (spec: ClusterSpec): ClusterSpec => ({
    ...spec,
    workers: spec.workers.map(({ source, ...pool }) => ({
      ...pool,
      ...(isSwap && { name: pool.name === 'workers' ? 'new-workers' : 'workers' }),
      maxSurge: hasNoSurge ? 0 : 1,
      source:
        source.kind === 'class' && !isSwap
          ? {
              ...source,
              className:
                source.className === tenant.className ? `${tenant.className}-large` : tenant.className,
            }
          : source,
    })),
  });
  simulation.faultsUntil = Math.max(simulation.faultsUntil, clock.now + JOIN_MS + 15 * MINUTE);
  clock.after(JOIN_MS, () => {
    const clusterId = database.table('cluster').find({ where: { name } })[0]?.['id'] as string | undefined;
    if (isBlocked && clusterId !== undefined && !budgets.has(name)) {
      budgets.set(name, { clusterId, bindsUpgrade: false });
      clock.after(8 * MINUTE, () => budgets.delete(name));
      clock.after(14 * MINUTE, () => void orders.startMaintenance(tenant, name));
    }
    void orders.change(tenant, name, roll);
  });
  await orders.change(tenant, name, (spec) =>
    spec.workers.length === 0 ? withWorkers(spec, tenant, 2) : spec,
  );
}
