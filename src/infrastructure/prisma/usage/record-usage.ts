/** The only writer of usage periods. It runs after each write of a cluster's status, and for all clusters as a job. */
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { controlPlaneUsage } from '../../../domain/usage/control-plane-usage';
import { workerUsage } from '../../../domain/usage/worker-usage';
import type { Prisma } from '../../../generated/prisma/client';
import { readRemovalTime, readUsage, type ClusterUsage } from './read-usage';

const isOutdated = (usage: ClusterUsage, now: Date): boolean =>
  controlPlaneUsage(usage, now).length > 0 ||
  usage.workers.some((worker) => workerUsage(worker, now).length > 0);

/** Brings the periods of one cluster, or of all, up to date with the stored rows. It is safe to repeat, and needs no lease. */
export async function recordUsage(prisma: SystemPrisma, clusterId?: string): Promise<void> {
  const outdated = (await readUsage(prisma, clusterId)).filter(({ usage, now }) => isOutdated(usage, now));
  for (const id of outdated.map(({ usage }) => usage.owner.clusterId)) {
    await prisma.$transaction(async (tx) => {
      // Another worker may be recording the same cluster, so the rows are read again under a lock.
      await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('usage:' || ${id}, 0))`;
      for (const { usage, now } of await readUsage(tx, id)) {
        await writePeriods(tx, usage, now);
      }
    });
  }
}

async function writePeriods(tx: Prisma.TransactionClient, usage: ClusterUsage, now: Date): Promise<void> {
  const { owner } = usage;
  for (const { at, billedAs } of controlPlaneUsage(usage, now)) {
    const unended = [{ endedAt: null }, ...(billedAs === undefined ? [{ endedAt: { gt: now } }] : [])];
    await tx.usagePeriod.updateMany({
      where: { clusterId: owner.clusterId, OR: unended },
      data: { endedAt: at },
    });
    if (billedAs !== undefined) {
      await tx.usagePeriod.create({ data: { ...owner, tier: billedAs, startedAt: at } });
    }
  }
  for (const { machineId, ...worker } of usage.workers) {
    const changedAt = worker.state === null ? await readRemovalTime(tx, machineId) : worker.changedAt;
    for (const { at, billedAs } of workerUsage({ ...worker, changedAt }, now)) {
      await (billedAs === undefined
        ? tx.workerUsagePeriod.updateMany({ where: { machineId, endedAt: null }, data: { endedAt: at } })
        : tx.workerUsagePeriod.create({ data: { ...owner, machineId, className: billedAs, startedAt: at } }));
    }
  }
}
