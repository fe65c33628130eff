/**
 * In-memory versions of the statements in src/database/statements/read-cluster-records.ts and
 * fenced-statements.ts. load.cjs substitutes them.
 */
import type * as Statements from '../../../src/infrastructure/prisma/clusters/fenced-statements';
import type { SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import type { ClusterRecords } from '../../../src/database/statements/read-cluster-records';
import { newId } from '../../../src/platform/ids';
import { FencedOut, type Lease } from '../../../src/reconcile/runtime/lease';
import { recordEvent } from '../../../src/database/statements/write-cluster-state';

const REMEDIATIONS_KEPT = 50;
const FINAL = ['Succeeded', 'Failed', 'Superseded'];

export async function readClusterRecords(
  given: unknown,
  clusterId: string,
): Promise<ClusterRecords | undefined> {
  const prisma = given as SystemPrisma;
  const cluster = await prisma.cluster.findUnique({ where: { id: clusterId } });
  if (cluster === null) {
    return undefined;
  }
  const where = { clusterId };
  const sets = await prisma.machineSet.findMany({ where, orderBy: [{ role: 'asc' }, { name: 'asc' }] });
  const requestSets = await prisma.machineRequestSet.findMany({ where });
  const sources = sets.map((set) => set.source as { machineIds?: string[]; className?: string });
  const id = { in: sources.flatMap(({ machineIds = [] }) => machineIds) };
  const cleaned = { clusterId, type: 'CleanAffiliates', outcome: 'done' };
  const remediations = { where, orderBy: { startedAt: 'desc' }, take: REMEDIATIONS_KEPT } as const;
  return {
    cluster,
    sets,
    requestSets,
    requests: await prisma.machineRequest.findMany({
      where: { ...where, abandonedAt: null },
      orderBy: { id: 'asc' },
    }),
    machines: await prisma.machine.findMany({ where, orderBy: { id: 'asc' } }),
    named: await prisma.machine.findMany({ where: { id, tenantId: cluster.tenantId, goneAt: null } }),
    matching: [],
    operations: await prisma.operation.findMany({
      where: { ...where, state: { in: ['Pending', 'Running'] } },
      orderBy: { id: 'asc' },
    }),
    projections: await prisma.clusterMachine.findMany({ where, orderBy: { id: 'asc' } }),
    patches: await prisma.configPatch.findMany({ where, orderBy: [{ weight: 'asc' }, { id: 'asc' }] }),
    marks: await prisma.machineMark.findMany({ where }),
    remediations: (await prisma.remediation.findMany(remediations)).reverse(),
    providers: await prisma.provider.findMany({}),
    classes: await prisma.machineClass.findMany({ where: { tenantId: cluster.tenantId } }),
    sizes: [],
    freezes: await prisma.platformFreeze.findMany({}),
    breakers: await prisma.remediationBreaker.findMany({ where: { releasedAt: null } }),
    withdrawals: (await prisma.talosRelease.findMany({})).filter(({ withdrawal }) => withdrawal !== null),
    runningBackups: await prisma.backupSchedule.findMany({
      where: { ...where, claimedUntil: { gt: new Date() }, startedAt: { not: null } },
    }),
    secretsRevision: (await prisma.secret.findFirst({ where }))?.revision ?? null,
    affiliatesCleaned:
      cluster.deleteRequestedAt !== null && (await prisma.stepJournal.count({ where: cleaned })) > 0,
  };
}

type Tx = Parameters<Parameters<SystemPrisma['$transaction']>[0]>[0];

function held(given: unknown, lease: Lease, write: (tx: Tx) => Promise<void>): Promise<void> {
  return (given as SystemPrisma).$transaction(async (tx) => {
    const { key, owner, fence } = lease;
    if ((await tx.reconcileKey.count({ where: { key, owner, fence } })) === 0) {
      throw new FencedOut(lease);
    }
    await write(tx);
  });
}

export const writeRowChange: typeof Statements.writeRowChange = (given, lease, change, event) =>
  held(given, lease, async (tx) => {
    const { id } = change;
    const data: object = 'cluster' in change ? change.cluster : change.machine;
    await ('cluster' in change
      ? tx.cluster.updateMany({ where: { id }, data })
      : tx.machine.updateMany({ where: { id, clusterId: lease.id }, data }));
    if (event !== undefined) {
      await recordEvent(tx, lease, event);
    }
  });

export const writeMachineFacts: typeof Statements.writeMachineFacts = (given, lease, seen) =>
  held(given, lease, async (tx) => {
    for (const { machineId: id, facts, history, at } of seen) {
      const data = { facts: facts as object, history: history as object, factsAt: at };
      await tx.machine.updateMany({ where: { id, clusterId: lease.id }, data });
    }
  });

export const writeClusterStatus: typeof Statements.writeClusterStatus = (given, lease, status) =>
  held(given, lease, async (tx) => {
    const { id: clusterId, tenantId } = lease;
    const {
      state,
      observedGeneration,
      settledChanges,
      reachedTalos = null,
      provenTalos = null,
      conditions,
      explain,
      stuck,
      verdict,
      runningVersions,
      changeReport,
      observedPlatformConfigId = null,
    } = status;
    const shown = { conditions, explain, stuck, verdict, runningVersions, changeReport } as unknown as Record<
      string,
      object
    >;
    await tx.cluster.update({
      where: { id: clusterId },
      data: {
        state,
        observedGeneration,
        observedPlatformConfigId,
        settledChanges,
        reachedTalos,
        provenTalos,
        ...(status.isFirstReady === true && { awaitsReady: null }),
        ...shown,
      },
    });
    for (const { id, ...machine } of status.machines.put) {
      const data = { ...machine, conditions: machine.conditions as unknown as object[] };
      await tx.clusterMachine.upsert({
        where: { tenantId_id: { tenantId, id } },
        create: { id, tenantId, clusterId, ...data },
        update: data,
      });
    }
    await tx.clusterMachine.deleteMany({ where: { tenantId, id: { in: [...status.machines.remove] } } });
    for (const { id, state: now, message, steps, error } of status.operations) {
      const end = FINAL.includes(now) ? { finishedAt: new Date() } : {};
      const data = {
        state: now,
        message,
        steps: steps as unknown as object[],
        ...(error && { error }),
        ...end,
      };
      await tx.operation.updateMany({ where: { id, state: { in: ['Pending', 'Running'] } }, data });
    }
    for (const { type, reason, message } of status.events) {
      const key = { tenantId, clusterId, type, reason, message };
      await tx.event.upsert({
        where: { tenantId_clusterId_type_reason_message: key },
        create: { id: newId(), ...key },
        update: { count: { increment: 1 }, lastAt: new Date() },
      });
    }
  });
