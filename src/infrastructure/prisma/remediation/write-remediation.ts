/** Database writes for repairing, replacing and rebuilding a machine. */
import type { Repair } from '../../../domain/machines/repair';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import type { PowerAction } from '../../../domain/providers/power';
import { DomainError } from '../../../domain/shared/errors';
import { Prisma } from '../../../generated/prisma/client';
import { newId } from '../../../platform/ids';
import type { ClusterRow, MachineRow } from '../../../reconcile/cluster/cluster-rows';
import type { Rebuild, RemediationStart } from '../../../reconcile/cluster/cluster-state.repository';
import { addRequests } from '../provision/add-machine-requests';
import { json } from '../../../database/statements/json-columns';
import { replaceRestore } from '../../../database/statements/write-restore';
import { REBUILD_ACTOR } from '../../../domain/planner/observe/etcd/observe-restore';
import { openGate, requestDeprovision } from '../../../database/statements/write-deprovision';
import type { RestoreView } from '../../../domain/planner/model/stored/backups';
import { isWaitingRestore } from '../../../domain/planner/observe/etcd/waiting-restore';
import { changeTurnover } from '../../../database/statements/write-departure';
import type { StandInTerms } from '../../../domain/clusters/turnover';

type Tx = Prisma.TransactionClient;

const NEXT_VERSION = { version: { increment: 1 } } as const;

export async function requestPower(
  tx: Tx,
  id: string,
  powerAction: PowerAction,
  powerAskedAt: Date,
): Promise<void> {
  await tx.machineRequest.updateMany({ where: { id }, data: { powerAction, powerAskedAt } });
}

export async function recordRepair(
  tx: Tx,
  clusterId: string,
  { id, requestId }: MachineRow,
  repair: Repair,
  checkedAt: Date,
): Promise<void> {
  if (requestId !== undefined && (repair.action === 'PowerOn' || repair.action === 'PowerCycle')) {
    await requestPower(tx, requestId, repair.action === 'PowerOn' ? 'on' : 'cycle', checkedAt);
  }
  await tx.machine.updateMany({ where: { id, clusterId }, data: { repair: json(repair) } });
}

export async function renewPowerCycle(tx: Tx, id: string, powerAskedAt: Date): Promise<void> {
  // Writing the action again wakes the agents.
  await tx.machineRequest.updateMany({
    where: { id, powerAction: 'cycle' },
    data: { powerAction: 'cycle', powerAskedAt },
  });
}

export async function withdrawPowerCycle(
  tx: Tx,
  clusterId: string,
  { id, requestId = '' }: Pick<MachineRow, 'id' | 'requestId'>,
): Promise<void> {
  const { count } = await tx.machineRequest.updateMany({
    where: { id: requestId, powerAction: 'cycle' },
    data: { powerAction: null },
  });
  if (count === 0) {
    throw new DomainError('stale', 'MACHINE_BUSY', 'the provider has already taken the power cycle');
  }
  await tx.machine.updateMany({ where: { id, clusterId }, data: { repair: Prisma.DbNull } });
}

export async function remediate(
  tx: Tx,
  cluster: ClusterRow,
  set: MachineSetView,
  {
    requestId,
    at,
    arithmetic,
    restoreFrom,
    isRequested,
    keepsDataDisk,
    departure,
    standIns,
    ...start
  }: RemediationStart,
): Promise<void> {
  // In an automatic rebuild the lost machine is stopped and cannot be reset, so its provider may destroy it at once.
  const isFenced = restoreFrom !== undefined && isRequested !== true;
  const { count } = await tx.machineRequest.updateMany({
    where: { id: requestId, deprovisionRequestedAt: null },
    data: {
      deprovisionRequestedAt: at,
      ...(isFenced && { gateOpenedAt: at, gateReason: 'MachineGone' }),
      ...(departure && { departure: json(departure) }),
      ...(keepsDataDisk && { keepDisk: true }),
      ...NEXT_VERSION,
    },
  });
  if (count === 0) {
    return;
  }
  const replacementRequestId = await requestSuccessor(tx, cluster, set, start.hostname, standIns);
  const { tenantId, id: clusterId } = cluster;
  const row = { id: newId(), tenantId, clusterId, machineSetId: set.id, requestId, startedAt: at };
  await tx.remediation.create({
    data: { ...row, ...start, arithmetic: json(arithmetic), replacementRequestId },
  });
  if (restoreFrom !== undefined) {
    const restore = restoreOf(cluster, { ...start, restoreFrom, at });
    await recordRebuild(tx, cluster, { ...restore, ...(isFenced && { replaces: requestId }) });
  }
  await tx.machineMark.deleteMany({ where: { clusterId, machineId: requestId, kind: 'replace' } });
}

/** Stand-ins exceed their pool's size. They are recorded, or the successor would count as surplus until it is Ready. */
async function requestSuccessor(
  tx: Tx,
  cluster: ClusterRow,
  set: MachineSetView,
  failed: string,
  terms: StandInTerms | undefined,
): Promise<string | null> {
  const { others = [], isStandIn = false } = terms ?? {};
  const wanted = set.replicas + others.length + Number(isStandIn);
  const [id = null] = await addRequests(tx, cluster, set, wanted, { isRemediation: true });
  if (id === null || terms === undefined) {
    return id;
  }
  const { name } = await tx.machineRequest.findUniqueOrThrow({ where: { id } });
  const staying = isStandIn ? [...others, name] : others;
  const update = (names: readonly string[] = []): string[] => [
    ...new Set([...names.filter((one) => one !== failed), ...staying]),
  ];
  await changeTurnover(tx, set.id, ({ first, standIns }) => ({
    first: update(first),
    standIns: update(standIns),
  }));
  return id;
}

export async function rebuildFromSurvivor(tx: Tx, cluster: ClusterRow, rebuild: Rebuild): Promise<void> {
  const { requestId: id, at } = rebuild;
  await requestDeprovision(tx, cluster.id, id, at);
  await openGate(tx, cluster.id, id, 'MachineGone', at);
  await recordRebuild(tx, cluster, { ...restoreOf(cluster, rebuild), replaces: id, isFromSurvivor: true });
}

/** A person's restore that is waiting keeps its precedence. The rebuild runs only if that one ends before its wipe. */
function recordRebuild(tx: Tx, cluster: ClusterRow, rebuild: RestoreView): Promise<void> {
  const { restore } = cluster;
  const next = isWaitingRestore(restore)
    ? { ...restore, superseded: rebuild, formerNodes: rebuild.formerNodes }
    : rebuild;
  return replaceRestore(tx, cluster, next);
}

const restoreOf = (
  { id: clusterId }: ClusterRow,
  { hostname, message: reason, restoreFrom: { id: backupId, takenAt }, at }: Omit<Rebuild, 'requestId'>,
): RestoreView => ({ backupId, clusterId, takenAt, formerNodes: [hostname], by: REBUILD_ACTOR, reason, at });

/** Keeps a lost machine that has returned, and cancels its replacement. A new fencing token blocks any late agent. */
export async function cancelRebuild(tx: Tx, cluster: ClusterRow, at: Date): Promise<void> {
  const requestId = cluster.restore?.replaces ?? '';
  const { count } = await tx.machineRequest.updateMany({
    where: {
      id: requestId,
      phase: { not: 'Deprovisioned' },
      OR: [{ leaseExpiresAt: null }, { leaseExpiresAt: { lt: at } }],
    },
    data: {
      phase: 'Provisioned',
      deprovisionRequestedAt: null,
      gateOpenedAt: null,
      gateReason: null,
      keepDisk: false,
      nextAttemptAt: null,
      lastError: Prisma.DbNull,
      leaseHolder: null,
      leaseExpiresAt: null,
      fencingToken: { increment: 1 },
      ...NEXT_VERSION,
    },
  });
  if (count === 0) {
    throw new DomainError('unavailable', 'MACHINE_BUSY', 'the provider is working on the machine');
  }
  const open = await tx.remediation.findMany({ where: { clusterId: cluster.id, requestId, endedAt: null } });
  await tx.machineRequest.updateMany({
    where: { id: { in: open.flatMap((r) => r.replacementRequestId ?? []) }, deprovisionRequestedAt: null },
    data: { deprovisionRequestedAt: at, ...NEXT_VERSION },
  });
  // Delete the cancelled remediation, so that the machine, which stays in the cluster, can be remediated again.
  await tx.remediation.deleteMany({ where: { clusterId: cluster.id, requestId } });
  await replaceRestore(tx, cluster, undefined);
}
