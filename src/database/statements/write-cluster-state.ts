/** Cluster writes that need several statements. Each runs in a transaction that holds the reconcile lease. */
import { endSteps } from '../../domain/operations/end-steps';
import { OperationSteps } from '../../domain/operations/operation-step';
import { isDeepStrictEqual } from 'node:util';
import { Prisma, type MachineRequest } from '../../generated/prisma/client';
import { mergeConditions, type ConditionDraft, Conditions } from '../../domain/shared/condition';
import { REQUESTED_REPAIRS } from '../../domain/machines/repair';
import { MachineHistory } from '../../domain/machines/machine-history';
import { AbandonedMachines } from '../../domain/moves/lost-site';
import type { ClusterRow } from '../../reconcile/cluster/cluster-rows';
import type { RequestEnd, StatusWrite } from '../../reconcile/cluster/cluster-state.repository';
import { newId } from '../../platform/ids';
import type { OutboxEntry } from '../outbox';
import { clearColumns, json, readNullable, readColumn } from './json-columns';
import { INSERT_OUTBOX, writeOutbox } from './write-outbox';
import { retireLink } from './retire-link';
import { MACHINE_COLUMNS } from '../../domain/planner/model/stored/columns';
import { Removal } from '../../domain/planner/model/stored/machine-removal';
import { Strays } from '../../domain/planner/model/stored/etcd';
import { RestoreView } from '../../domain/planner/model/stored/backups';
import { isEtcdGivenUp } from '../../domain/planner/observe/etcd/waiting-restore';
import type { EventDraft } from '../../domain/shared/event-draft';

type Tx = Prisma.TransactionClient;

export async function putClusterCondition(
  tx: Tx,
  { tenantId, id }: Pick<ClusterRow, 'tenantId' | 'id'>,
  draft: ConditionDraft,
  at: Date,
): Promise<void> {
  const cluster = await tx.cluster.findUnique({ where: { id }, select: { conditions: true } });
  const before = readNullable(cluster, 'conditions', Conditions) ?? [];
  const others = before.filter((c) => c.type !== draft.type);
  const conditions = [...others, ...mergeConditions(before, [draft], at)];
  if (cluster === null || isDeepStrictEqual(conditions, before)) {
    return;
  }
  await tx.cluster.update({
    where: { id },
    data: {
      conditions,
      updatedAt: at,
      version: { increment: 1 },
    },
  });
  await writeOutbox(tx, tenantId, [{ kind: 'Cluster', objectId: id, change: 'updated' }]);
}

const FINAL = ['Succeeded', 'Failed', 'Superseded'];

async function putOperation(
  tx: Tx,
  operation: Omit<StatusWrite['operations'][number], 'createdAt'>,
): Promise<OutboxEntry> {
  const { id, state, steps, message, error } = operation;
  const now = new Date();
  await tx.operation.update({
    where: { id },
    select: { id: true },
    data: {
      state,
      message,
      steps,
      updatedAt: now,
      version: { increment: 1 },
      ...(error && { error }),
      ...(FINAL.includes(state) && { finishedAt: now }),
    },
  });
  return { kind: 'Operation', objectId: id, change: 'updated' };
}

/** The topic tells events with the same reason apart, so that no code has to read their messages. */
export type EventWithTopic = EventDraft & { readonly topic?: string };

/** `WITH` queries that record a cluster event if `source` has a row. Repeated events share one row with a count. */
export const eventWrites = (
  { tenantId, id: clusterId }: Pick<ClusterRow, 'tenantId' | 'id'>,
  { type, reason, message, topic }: EventWithTopic,
  source: Prisma.Sql = Prisma.empty,
): Prisma.Sql => Prisma.sql`
  event AS (
    INSERT INTO events AS old (id, tenant_id, cluster_id, type, reason, message, topic)
    SELECT ${newId()}::uuid, ${tenantId}::uuid, ${clusterId}::uuid, ${type}, ${reason}, ${message}, ${topic ?? null} ${source}
    ON CONFLICT (tenant_id, cluster_id, type, reason, message)
      DO UPDATE SET count = old.count + 1, last_at = now(), topic = excluded.topic
    RETURNING tenant_id, id, count
  ),
  announced AS (
    ${INSERT_OUTBOX}
    SELECT tenant_id, 'Event', id, CASE count WHEN 1 THEN 'created' ELSE 'updated' END, NULL FROM event
  )`;

export async function recordEvent(
  tx: Tx,
  cluster: Pick<ClusterRow, 'tenantId' | 'id'>,
  event: EventWithTopic,
): Promise<void> {
  await tx.$executeRaw`WITH ${eventWrites(cluster, event)} SELECT`;
}

/** Frees a machine and clears its state, so that none carries over to its next cluster. */
export async function releaseMachineRow(tx: Tx, clusterId: string, machineId: string): Promise<void> {
  // Its latest installer run and repair are facts about the machine itself, so they stay.
  const { installerRun: _installerRun, repair: _repair, ...ofCluster } = MACHINE_COLUMNS;
  const free = {
    ...clearColumns(ofCluster),
    clusterId: null,
    machineSetId: null,
    hostname: null,
    awaitedTalos: null,
    kubernetes: Prisma.DbNull,
    history: {},
    factsAt: null,
  };
  await tx.machine.updateMany({
    where: { id: machineId, clusterId },
    data: { ...free, facts: {}, version: { increment: 1 } },
  });
  await tx.machineMark.deleteMany({ where: { clusterId, machineId } });
}

/** Deletes a machine set, unless it was added back to the template meanwhile. */
export async function forgetMachineSetRows(tx: Tx, machineSetId: string): Promise<void> {
  const { count } = await tx.machineSet.deleteMany({ where: { id: machineSetId, replicas: 0 } });
  if (count > 0) {
    await tx.machineRequestSet.deleteMany({ where: { machineSetId } });
    await tx.configPatch.deleteMany({ where: { machineSetId } });
  }
}

export async function forgetRequestRows(tx: Tx, requestId: string, forced: boolean): Promise<void> {
  const request = await tx.machineRequest.findFirst({ where: { id: requestId } });
  // Keep a machine request that an agent has just claimed, because the agent may be creating its machine.
  const forgotten = await tx.machineRequest.deleteMany({
    where: {
      id: requestId,
      OR: [
        { phase: 'Deprovisioned' },
        { fencingToken: 0n },
        ...(forced ? [{ deprovisionRequestedAt: { not: null } }] : []),
      ],
    },
  });
  if (request !== null && forgotten.count > 0) {
    await refuseFormerMember(tx, request);
    await forgetMachineOf(tx, request);
  }
}

/**
 * Makes the discovery service refuse a machine that left etcd and was not wiped. If it still runs, workers would find it,
 * and get certificates of old CAs from it. During a restore it may have the only etcd, so new machines must still find it.
 */
async function refuseFormerMember(
  tx: Tx,
  { id: requestId, clusterId, gateReason }: MachineRequest,
): Promise<void> {
  const machine =
    gateReason === 'ResetConfirmed' ? null : await tx.machine.findFirst({ where: { requestId } });
  const { nodeId } = readNullable(machine, 'history', MachineHistory) ?? {};
  if (nodeId === undefined || readNullable(machine, 'removal', Removal)?.leftAt === undefined) {
    return;
  }
  const cluster = await tx.cluster.findUniqueOrThrow({ where: { id: clusterId } });
  if (!isEtcdGivenUp(readNullable(cluster, 'restore', RestoreView))) {
    const before = readNullable(cluster, 'abandoned', AbandonedMachines);
    const abandoned = json({ ...before, nodeIds: [...(before?.nodeIds ?? []), nodeId] });
    await tx.cluster.update({ where: { id: clusterId }, data: { abandoned }, select: { id: true } });
  }
}

/** Deletes a request's machine from its cluster, and ends its tunnel. */
export async function forgetMachineOf(tx: Tx, request: MachineRequest): Promise<void> {
  const { id: requestId, clusterId } = request;
  const machines = await tx.machine.findMany({
    where: { requestId },
    select: { id: true, machineSetId: true },
  });
  await retireLink(tx, request, machines[0]?.machineSetId ?? null);
  await tx.configPatch.deleteMany({
    where: { clusterId, machineId: { in: machines.map(({ id }) => id) } },
  });
  await tx.machine.deleteMany({ where: { requestId } });
  await tx.machineMark.deleteMany({ where: { clusterId, machineId: requestId } });
}

/** Records a stage of a machine's removal. An existing timestamp is kept, because deadlines count from the first one. */
export async function markMachine(
  tx: Tx,
  clusterId: string,
  id: string,
  key: keyof Removal,
  at: Date,
): Promise<void> {
  const where = { id, clusterId };
  const found = await tx.machine.findFirst({ where, select: { removal: true } });
  const earlier = readNullable(found, 'removal', Removal) ?? {};
  // Each stage keeps its first time, but a call to shut down is repeated.
  const removal = json({ ...earlier, [key]: key === 'shutDownAt' ? at : (earlier[key] ?? at) });
  await tx.machine.updateMany({ where, data: { removal } });
}

/** Clears a user's request, and ends its operation. */
export async function endRequest(
  tx: Tx,
  cluster: Pick<ClusterRow, 'tenantId' | 'id'> & Partial<Pick<ClusterRow, 'etcdUpkeep'>>,
  { kind, markedId, message, code }: RequestEnd,
): Promise<void> {
  const { tenantId, id: clusterId, etcdUpkeep } = cluster;
  if (markedId === undefined) {
    const ended = etcdUpkeep?.cause === 'request' && { etcdUpkeep: json({ ...etcdUpkeep, outcome: 'done' }) };
    await tx.cluster.updateMany({
      where: { id: clusterId },
      data: { defragmentRequest: Prisma.DbNull, ...ended },
    });
  } else {
    const kinds = kind === 'repair' ? [...REQUESTED_REPAIRS] : ['replace'];
    const { count } = await tx.machineMark.deleteMany({
      where: { clusterId, machineId: markedId, kind: { in: kinds } },
    });
    if (count === 0) {
      return;
    }
    await writeOutbox(tx, tenantId, [{ kind: 'ClusterMachine', objectId: markedId, change: 'updated' }]);
  }
  const which = kind === 'remediate' && markedId !== undefined ? { machineId: markedId } : {};
  const outcome = code === undefined ? { state: 'Succeeded' } : { state: 'Failed', error: { code, message } };
  await endOperations(tx, cluster, { kind, ...which }, { ...outcome, message });
}

type OperationError = { readonly code: string; readonly message: string };

export const failOperations = (
  tx: Tx,
  cluster: Pick<ClusterRow, 'tenantId' | 'id'>,
  kind: string,
  error: OperationError,
): Promise<void> => endOperations(tx, cluster, { kind }, { state: 'Failed', message: error.message, error });

/** Fails a person's request to replace a machine that stays after all. */
export async function failReplacement(
  tx: Tx,
  cluster: Pick<ClusterRow, 'tenantId' | 'id'>,
  machineId: string,
  message: string,
): Promise<void> {
  const which = { kind: 'remediate', machineId };
  const error = { code: 'REPLACEMENT_REFUSED', message };
  await endOperations(tx, cluster, which, { state: 'Failed', message, error });
}

async function endOperations(
  tx: Tx,
  { tenantId, id: clusterId }: Pick<ClusterRow, 'tenantId' | 'id'>,
  which: Prisma.OperationWhereInput,
  outcome: { readonly state: string; readonly message: string; readonly error?: OperationError },
): Promise<void> {
  const now = new Date();
  const operations = await tx.operation.updateManyAndReturn({
    where: { ...which, tenantId, clusterId, state: { in: ['Pending', 'Running'] } },
    data: { ...outcome, finishedAt: now, updatedAt: now, version: { increment: 1 } },
    select: { id: true, kind: true, steps: true },
  });
  for (const { id, kind, steps } of operations) {
    const ended = endSteps({ ...outcome, kind, steps: readColumn({ steps }, 'steps', OperationSteps) }, now);
    await tx.operation.update({ where: { id }, data: { steps: json(ended) }, select: { id: true } });
  }
  await writeOutbox(
    tx,
    tenantId,
    operations.map(({ id }) => ({ kind: 'Operation', objectId: id, change: 'updated' }) as const),
  );
}

/**
 * Deletes the cluster's remaining rows and completes its delete operation. Events, audit rows and labels stay, and its
 * spec stays with its backups. Its machines and their requests must already be deleted. Its entry in the reconcile queue is deleted last.
 */
export async function deleteClusterRows(tx: Tx, cluster: ClusterRow, key: string): Promise<void> {
  const { tenantId, id: clusterId } = cluster;
  const where = { clusterId };
  const operations = await tx.operation.findMany({
    where: { tenantId, clusterId, state: { in: ['Pending', 'Running'] } },
  });
  const entries: OutboxEntry[] = [];
  for (const { id, kind, steps } of operations) {
    const isDelete = kind === 'delete';
    const message = isDelete ? 'all cluster resources are removed' : 'the cluster was deleted';
    const state = isDelete ? 'Succeeded' : 'Superseded';
    const ended = endSteps(
      { kind, state, steps: readColumn({ steps }, 'steps', OperationSteps) },
      new Date(),
    );
    entries.push(await putOperation(tx, { id, kind, generation: 0, state, steps: ended, message }));
  }
  const projections = await tx.clusterMachine.findMany({
    where: { tenantId, clusterId },
    select: { id: true },
  });
  await tx.clusterMachine.deleteMany({ where: { tenantId, clusterId } });
  for (const { id } of projections) {
    entries.push({ kind: 'ClusterMachine', objectId: id, change: 'deleted' });
  }
  await tx.clusterRevision.deleteMany({ where });
  await tx.configPatch.deleteMany({ where });
  await tx.machineRequestSet.deleteMany({ where });
  await tx.machineSet.deleteMany({ where });
  await tx.remediation.deleteMany({ where });
  await tx.machineMark.deleteMany({ where });
  await tx.stepJournal.deleteMany({ where });
  await tx.secret.deleteMany({ where });
  await tx.$executeRaw`
    UPDATE backup_schedules s SET deleted_cluster = jsonb_build_object('spec', c.spec, 'createdWithTalos', c.created_with_talos)
    FROM clusters c WHERE c.id = ${clusterId}::uuid AND s.cluster_id = c.id`;
  await tx.$executeRaw`
    INSERT INTO deleted_cluster_labels (cluster_id, tenant_id, labels)
    SELECT id, tenant_id, coalesce(spec -> 'labels', '{}') FROM clusters WHERE id = ${clusterId}::uuid ON CONFLICT DO NOTHING`;
  await tx.cluster.delete({ where: { id: clusterId } });
  await writeOutbox(tx, tenantId, [...entries, { kind: 'Cluster', objectId: clusterId, change: 'deleted' }]);
  await tx.reconcileKey.deleteMany({ where: { key } });
}

/** Records the etcd members that belong to no machine. A member that was already recorded keeps its time. */
export async function markStrays(
  tx: Tx,
  id: string,
  memberIds: readonly string[],
  since: Date,
): Promise<void> {
  const { strayMembers } = await tx.cluster.findUniqueOrThrow({ where: { id } });
  const before = readColumn({ strayMembers }, 'strayMembers', Strays);
  const strays = memberIds.map(
    (memberId) => before.find((s) => s.memberId === memberId) ?? { memberId, since },
  );
  await tx.cluster.update({ where: { id }, data: { strayMembers: json(strays) } });
}
