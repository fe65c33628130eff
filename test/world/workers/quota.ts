/** A tenant's quota of machines: an incident that presses against it, and its invariant. */
import { lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import { withWorkers } from '../universe/orders';
import type { World } from '../universe/world';
import { blockEvictions, JOIN_MS, withOtherClass } from './roll-pool';

const MINUTE = 60_000;
/** No other incident asks for more workers, so admission would accept every template of a run. */
const QUOTA = 3;

/** A pool at its tenant's quota changes its class again and again, while a budget keeps the old workers. */
export async function rollAtQuota(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, database } = world;
  const { tenant, name } = cluster;
  const end = lasting(simulation, JOIN_MS + 12 * MINUTE);
  const quotas = database.table('tenantQuota');
  if (quotas.find({ where: { tenantId: tenant.id } }).length === 0) {
    quotas.insert({ tenantId: tenant.id, machines: QUOTA });
  }
  clock.after(JOIN_MS, () => blockEvictions(simulation, cluster, end));
  const maxSurge = [0, 1, 100, 100][Math.floor(luck * 4)] ?? 1;
  for (const turn of [0, 1, 2]) {
    const change = () => void orders.change(tenant, name, (spec) => withOtherClass(spec, tenant, maxSurge));
    clock.after(JOIN_MS + turn * 3 * MINUTE, change);
  }
  await orders.change(tenant, name, (spec) => withWorkers(spec, tenant, 2 + (Math.floor(luck * 8) % 2)));
}

/** No new request takes a tenant beyond its quota and the allowance for surge. A repair is exempt. */
export function watchQuotas(world: World): () => void {
  const { database, center } = world;
  const seen = new Set<unknown>();
  return () => {
    const requests = database.table('machineRequest').rows;
    for (const { id, name, tenantId } of requests.filter((row) => !seen.has(row['id']))) {
      seen.add(id);
      const [quota] = database.table('tenantQuota').find({ where: { tenantId } });
      const isRepair = database.table('remediation').rows.some((row) => row['replacementRequestId'] === id);
      if (quota === undefined || isRepair) {
        continue;
      }
      const machines = center.machines.filter(({ ownerId }) => ownerId === tenantId);
      const existing = machines.filter(({ exists, isOrphan }) => exists && !isOrphan);
      const coming = requests.filter(
        (row) =>
          row['tenantId'] === tenantId &&
          row['deprovisionRequestedAt'] === null &&
          !machines.some(({ requestId }) => requestId === row['id']),
      );
      const held = new Set(existing.map(({ requestId }) => requestId)).size + coming.length;
      const limit = quota['machines'] as number;
      if (held > limit + Math.ceil(limit / 10)) {
        world.break(
          `keepsToQuota: with ${String(name)}, its tenant has ${held} machines under a quota of ${limit}`,
        );
      }
    }
  };
}
