/** An operator moves a control plane to the platform's other provider, sometimes while the two sites cannot reach each other. */
import type { IncidentTarget, LivingCluster } from '../incident-target';
import { LOOK_MS } from '../universe/data-center';

const MINUTE = 60_000;
/** Longer than a move takes to halt, and shorter than a member may be down before it counts as lost. */
const PARTITION_MS = { beforeMove: 14 * MINUTE, duringMove: 4 * MINUTE };

/** A quarter of the moves begin under a partition, and another quarter meet one when etcd has an even number of voters. */
export async function moveControlPlane(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, center, database } = world;
  const [cluster] = database.table('cluster').find({ where: { name } });
  const first = world.site('metal');
  const second = world.site('elsewhere');
  const { providerId: last } = (cluster?.['move'] ?? {}) as { providerId?: string };
  const providerId = last === second ? first : second;
  const atTarget = () =>
    center.machines.filter((m) => m.exists && m.clusterId === cluster?.['id'] && m.providerId === providerId);
  const cut = (machines: ReturnType<typeof atTarget>, until: number): void => {
    simulation.faultsUntil = Math.max(simulation.faultsUntil, until);
    machines.forEach((m) => Object.assign(m, { cutFromPeersUntil: until, lastFaultAt: clock.now }));
  };
  const until = clock.now + PARTITION_MS.beforeMove;
  const watch = (): void => {
    const [one] = atTarget();
    const voters = (one && center.etcdOf(one)?.voters) ?? [];
    const added = atTarget().filter((m) => voters.at(-1)?.machineId === m.id);
    if (luck < 0.25) {
      cut(
        atTarget().filter((m) => m.config === undefined),
        until,
      );
    } else if (voters.length % 2 === 0 && added.length > 0) {
      return cut(added, clock.now + PARTITION_MS.duringMove);
    }
    if (clock.now < until) {
      clock.after(LOOK_MS, watch);
    }
  };
  if (luck < 0.5) {
    watch();
  }
  await orders.move(tenant, name, providerId);
}
