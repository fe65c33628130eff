/** Reads a tenant's quotas of machines with the system login, because offered workers belong to the platform. */
import { readNullable } from '../../../database/statements/json-columns';
import { Departure, IN_SERVICE, isLeavingAfterRepair } from '../../../domain/machines/departure';
import { DEFAULT_QUOTA } from '../../../domain/quota/check-quota';
import type { MachineQuota } from '../../../domain/quota/machine-quotas';
import type { MachineRequest, Prisma } from '../../../generated/prisma/client';
import type { ClusterRows } from '../../../reconcile/cluster/cluster-rows';

type Tx = Prisma.TransactionClient;

const NOT_DESTROYED = { phase: { not: 'Deprovisioned' } } as const;

function countRepaired(
  requests: readonly Pick<MachineRequest, 'departure'>[],
): Pick<MachineQuota, 'repaired'> {
  const departures = requests.map((request) => readNullable(request, 'departure', Departure) ?? IN_SERVICE);
  const repaired = departures.filter(isLeavingAfterRepair).length;
  return repaired === 0 ? {} : { repaired };
}

/** Reads the quota of all machines, and those of the given offered classes. */
export async function readMachineQuotas(
  tx: Tx,
  tenantId: string,
  classNames: readonly string[],
): Promise<MachineQuota[]> {
  const stored = await tx.tenantQuota.findUnique({ where: { tenantId } });
  const offered = await tx.machineRequest.findMany({
    where: { orderedBy: tenantId, offeredClass: { not: null }, ...NOT_DESTROYED },
    select: { offeredClass: true, departure: true },
  });
  const own = await tx.machineRequest.findMany({
    where: { tenantId, offeredClass: null, ...NOT_DESTROYED },
    select: { departure: true },
  });
  const listed = await tx.machine.count({ where: { tenantId, clusterId: { not: null }, requestId: null } });
  const classes =
    classNames.length === 0
      ? []
      : await tx.machineClass.findMany({
          where: { name: { in: [...classNames] }, defaultQuota: { not: null } },
        });
  const limits = new Map(Object.entries((stored?.classes ?? {}) as Record<string, number>));
  return [
    ...classes.map(({ name, defaultQuota }) => {
      const ofClass = offered.filter(({ offeredClass }) => offeredClass === name);
      const limit = limits.get(name) ?? defaultQuota ?? 0;
      return { className: name, limit, held: ofClass.length, ...countRepaired(ofClass) };
    }),
    {
      limit: stored?.machines ?? DEFAULT_QUOTA.machines,
      held: offered.length + own.length + listed,
      ...countRepaired([...offered, ...own]),
    },
  ];
}

/** Adds the tenant's quotas if a pool lacks workers, replaces some or may repair one. Other reconciles do not pay for the queries. */
export async function withQuotas(tx: Tx, rows: ClusterRows): Promise<ClusterRows> {
  const { cluster, sets, requests, machines, marks } = rows;
  const pools = sets.filter(({ role, supply }) => role === 'worker' && supply !== undefined);
  const asked = new Set(marks.flatMap(({ kind, machineId }) => (kind === 'replace' ? machineId : [])));
  const isChanging = pools.some(({ id, replicas }) => {
    const own = requests.filter(({ setId }) => setId === id);
    return (
      own.length < replicas ||
      machines.some(({ setId, history }) => setId === id && history.unhealthySince !== undefined) ||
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
