/** A tenant replaces the workers of a pool, by a change of class or by a swap of pools. */
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import type { ClusterSnapshot } from '../../src/domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../src/domain/planner/model/cluster-step';
import type { IncidentTarget, LivingCluster } from './incident-target';
import { withWorkers } from './universe/orders';
import type { Surroundings } from './universe/talos-api';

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

/** How many workers must remain when this request's machine is replaced; undefined if it is removed for another reason. */
function floorFor({ sets, requests }: ClusterSnapshot, requestId: string): number | undefined {
  const request = requests.find(({ id }) => id === requestId);
  const set = sets.find(({ id, role }) => id === request?.setId && role === 'worker');
  const pools = sets.filter(({ role, retired }) => role === 'worker' && !retired);
  const wanted = pools.reduce((sum, { replicas }) => sum + replicas, 0);
  const advance = pools.some(({ maxSurge }) => maxSurge === 0) ? 1 : 0;
  if (set?.turnover?.swap !== undefined) {
    return Math.min(wanted, set.turnover.swap.leaving) - advance;
  }
  return set !== undefined && request?.outdated === true ? set.replicas - advance : undefined;
}

/** A roll takes a running worker away only if enough others have really booted, and never overrides a budget. */
export function rollKeepsWorkers(
  world: Surroundings,
  step: ClusterStep,
  snapshot: ClusterSnapshot,
): string | undefined {
  const { cluster, machines, requests } = snapshot;
  if (step.type === 'GiveUpDrain') {
    const { requestId = '', drain } = machines.find(({ id }) => id === step.machineId) ?? {};
    const isLeaving = requests.some(
      ({ id, deprovisionRequestedAt }) => id === requestId && deprovisionRequestedAt,
    );
    return isLeaving && floorFor(snapshot, requestId) !== undefined && drain?.budgets?.length
      ? `the drain of ${step.target} is given up against a budget`
      : undefined;
  }
  if (step.type !== 'RequestDeprovision' || cluster.deleteRequestedAt !== undefined) {
    return undefined;
  }
  const hasRun = machines.some(
    ({ requestId, history, gone }) => requestId === step.requestId && history.healthyAt && !gone,
  );
  const floor = hasRun ? floorFor(snapshot, step.requestId) : undefined;
  const staying = requests.filter(
    ({ id, deprovisionRequestedAt }) => id !== step.requestId && !deprovisionRequestedAt,
  );
  const left = world.center.machines.filter(
    (m) => m.config?.role === 'worker' && staying.some(({ id }) => id === m.requestId),
  );
  return floor !== undefined && left.length < floor
    ? `${step.target} is removed, which leaves ${left.length} workers of the ${floor} that must stay`
    : undefined;
}
