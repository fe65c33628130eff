/** A tenant replaces the workers of a pool, by a change of class or by a swap of pools. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import { withWorkers } from '../universe/orders';
import type { Tenant } from '../universe/world';

const MINUTE = 60_000;
/** The time for a new pool's workers to join. */
export const JOIN_MS = 5 * MINUTE;

/** The low bits of `luck` choose a swap, a surge of 0 and a blocking budget. A cluster without workers first gets two. */
export async function rollPool(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock } = world;
  const [isSwap, hasNoSurge, isBlocked] = [1, 2, 4].map((bit) => (Math.floor(luck * 8) & bit) > 0);
  const maxSurge = hasNoSurge ? 0 : 1;
  const swap = (spec: ClusterSpec): ClusterSpec => ({
    ...spec,
    workers: spec.workers.map((pool) => ({
      ...pool,
      name: pool.name === 'workers' ? 'new-workers' : 'workers',
      maxSurge,
    })),
  });
  lasting(simulation, JOIN_MS + 15 * MINUTE);
  clock.after(JOIN_MS, () => {
    if (isBlocked) {
      blockEvictions(simulation, { tenant, name }, clock.now + 8 * MINUTE);
    }
    void orders.change(tenant, name, (spec) =>
      isSwap ? swap(spec) : withOtherClass(spec, tenant, maxSurge),
    );
  });
  await orders.change(tenant, name, (spec) =>
    withDrainTimeout(spec.workers.length === 0 ? withWorkers(spec, tenant, 2) : spec),
  );
}

/** It would override a budget in a scale-down, and must not in a roll. */
const withDrainTimeout = (spec: ClusterSpec): ClusterSpec => ({
  ...spec,
  workers: spec.workers.map((pool) => ({ ...pool, drainTimeoutSeconds: 300 })),
});

/** A budget holds a pool's change of class, and then the Talos API of the workers that are being drained hangs. */
export async function rollHungPool(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, center } = world;
  const { tenant, name } = cluster;
  const end = lasting(simulation, JOIN_MS + (12 + 12 * luck) * MINUTE);
  clock.after(JOIN_MS, () => {
    blockEvictions(simulation, cluster, end);
    void orders.change(tenant, name, (spec) => withOtherClass(spec, tenant, 1));
  });
  clock.after(JOIN_MS + 3 * MINUTE, () => {
    const clusterId = world.clusterNamed(name)?.['id'];
    for (const machine of center.machines) {
      if (machine.clusterId === clusterId && machine.config?.role === 'worker' && machine.drain) {
        world.note('fate', machine.ref);
        Object.assign(machine, { talosHangsUntil: end, lastFaultAt: clock.now });
      }
    }
  });
  await orders.change(tenant, name, (spec) =>
    spec.workers.length === 0 ? withWorkers(spec, tenant, 1) : spec,
  );
}

/** Gives the cluster a budget that refuses every eviction until `end`. The platform's blocked work starts again later. */
export function blockEvictions(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  end: number,
): void {
  const { world, orders } = simulation;
  const { clock, budgets } = world;
  const clusterId = world.clusterNamed(name)?.['id'] as string | undefined;
  if (clusterId !== undefined && !budgets.has(name)) {
    budgets.set(name, { clusterId, bindsUpgrade: false });
    clock.after(end - clock.now, () => budgets.delete(name));
    clock.after(end - clock.now + 6 * MINUTE, () => void orders.startMaintenance(tenant, name));
  }
}

export const withOtherClass = (spec: ClusterSpec, { className }: Tenant, maxSurge?: number): ClusterSpec => ({
  ...spec,
  workers: spec.workers.map(({ source, ...pool }) => ({
    ...pool,
    ...(maxSurge !== undefined && { maxSurge }),
    source:
      source.kind === 'class'
        ? { ...source, className: source.className === className ? `${className}-large` : className }
        : source,
  })),
});
