/** Executes the steps of a round of etcd maintenance, and records its progress. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { DEFAULT_ETCD_QUOTA_BYTES } from '../../../domain/sizes/size-tiers';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { normal } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';
import type { EtcdUpkeep } from '../../../domain/planner/model/stored/etcd';

export function beginEtcdUpkeep(
  { store, now }: StepTools,
  { cause }: StepOf<'BeginEtcdUpkeep'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  return store.recordEtcdUpkeep(lease, rows.cluster, {
    cause,
    startedAt: now(),
    updatedAt: now(),
    attempted: [],
  });
}

/** Compacts etcd. If that fails, maintenance continues, because defragmentation alone may free enough space. */
export async function compactEtcd(
  tools: StepTools,
  { machineId }: StepOf<'CompactEtcd'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const target = await targetOf(tools, rows, machine);
  const { facts } = machine;
  // Estimate etcd's quota from its database size, which is about equal to the quota when NOSPACE is raised.
  const estimate = Math.max(DEFAULT_ETCD_QUOTA_BYTES, facts?.etcd?.sizeBytes ?? 0);
  const quotaBytes = await tools.etcd.readQuota(target, facts).catch(() => estimate);
  const compactionFailed = await tools.etcd.compact(target, facts).then(
    () => false,
    () => true,
  );
  await tools.store.recordEtcdUpkeep(lease, rows.cluster, {
    ...roundOf(tools, rows),
    quotaBytes,
    compactionFailed,
  });
}

export async function defragmentEtcd(
  tools: StepTools,
  { machineId, memberId, target: hostname }: StepOf<'DefragmentEtcd'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const target = await targetOf(tools, rows, findMachine(rows, machineId));
  const round = roundOf(tools, rows);
  const attempted = [...round.attempted, memberId];
  await tools.store.recordEtcdUpkeep(lease, rows.cluster, { ...round, attempted, pending: memberId });
  await tools.etcd.defragment(target);
  await tools.store
    .withEvent(normal('EtcdDefragmented', `${hostname}: defragmented the etcd member`))
    .recordEtcdUpkeep(lease, rows.cluster, { ...roundOf(tools, rows), attempted });
}

export async function disarmEtcdAlarm(
  tools: StepTools,
  { machineId, because }: StepOf<'DisarmEtcdAlarm'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  await tools.etcd.disarm(await targetOf(tools, rows, findMachine(rows, machineId)));
  await tools.store
    .withEvent(normal('EtcdSpaceRecovered', `${because} and accepts writes again`))
    .recordEtcdUpkeep(lease, rows.cluster, { ...roundOf(tools, rows), outcome: 'done' });
}

export function endEtcdUpkeep(
  tools: StepTools,
  { outcome, because }: StepOf<'EndEtcdUpkeep'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const store =
    outcome === 'full'
      ? tools.store.withEvent({ type: 'Warning', reason: 'EtcdFull', message: because })
      : tools.store;
  return store.recordEtcdUpkeep(lease, rows.cluster, { ...roundOf(tools, rows), outcome });
}

/** Returns the current etcd maintenance round, updated for an action that has just finished. */
function roundOf({ now }: StepTools, { cluster: { etcdUpkeep } }: ClusterRows): EtcdUpkeep {
  if (etcdUpkeep === undefined) {
    throw new Error('the plan continues etcd maintenance that has not begun');
  }
  return { ...etcdUpkeep, pending: undefined, updatedAt: now() };
}
