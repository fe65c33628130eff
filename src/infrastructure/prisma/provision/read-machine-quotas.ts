/** Reads a tenant's quotas of machines with the system login, because offered workers belong to the platform. */
import { DEFAULT_QUOTA } from '../../../domain/quota/check-quota';
import type { MachineQuota } from '../../../domain/quota/machine-quotas';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRows } from '../../../reconcile/cluster/cluster-rows';

type Tx = Prisma.TransactionClient;

const NOT_DESTROYED = { phase: { not: 'Deprovisioned' } } as const;

/** Reads the quota of all machines, and those of the given offered classes. */
export async function readMachineQuotas(
  tx: Tx,
  tenantId: string,
  classNames: readonly string[],
): Promise<MachineQuota[]> {
  const stored = await tx.tenantQuota.findUnique({ where: { tenantId } });
  const offered = await tx.machineRequest.findMany({
    where: { orderedBy: tenantId, offeredClass: { not: null }, ...NOT_DESTROYED },
    select: { offeredClass: true },
  });
  const own = await tx.machineRequest.count({ where: { tenantId, offeredClass: null, ...NOT_DESTROYED } });
  const listed = await tx.machine.count({ where: { tenantId, clusterId: { not: null }, requestId: null } });
  const classes =
    classNames.length === 0
      ? []
      : await tx.machineClass.findMany({
          where: { name: { in: [...classNames] }, defaultQuota: { not: null } },
        });
  const limits = new Map(Object.entries((stored?.classes ?? {}) as Record<string, number>));
  return [
    ...classes.map(({ name, defaultQuota }) => ({
      className: name,
      limit: limits.get(name) ?? defaultQuota ?? 0,
      held: offered.filter(({ offeredClass }) => offeredClass === name).length,
    })),
    { limit: stored?.machines ?? DEFAULT_QUOTA.machines, held: offered.length + own + listed },
  ];
}

/** Adds the tenant's quotas if a pool lacks workers or replaces some. Other reconciles do not pay for the queries. */
export async function withQuotas(tx: Tx, rows: ClusterRows): Promise<ClusterRows> {
  const { cluster, sets, requests, marks } = rows;
  const pools = sets.filter(({ role, supply }) => role === 'worker' && supply !== undefined);
  const asked = new Set(marks.flatMap(({ kind, machineId }) => (kind === 'replace' ? machineId : [])));
  const isChanging = pools.some(({ id, replicas }) => {
    const own = requests.filter(({ setId }) => setId === id);
    return (
      own.length < replicas ||
      own.some((r) => r.outdated || r.deprovisionRequestedAt !== undefined || asked.has(r.id))
    );
  });
  if (!isChanging || cluster.deleteRequestedAt !== undefined) {
    return rows;
  }
  const classNames = new Set([
    ...pools.flatMap(({ supply }) => supply?.offeredClass ?? []),
    ...requests.flatMap(({ offeredClass }) => offeredClass ?? []),
  ]);
  return { ...rows, quotas: await readMachineQuotas(tx, cluster.tenantId, [...classNames]) };
}
