/** Executes the steps of an etcd restore. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { isMachineHostname } from '../../../domain/clusters/machine-hostname';
import { damageOf } from '../../../domain/backups/evaluate-damage';
import { firstFew } from '../../../domain/shared/first-few';
import { formatTime } from '../../../domain/shared/format-time';
import { bumpRevision } from '../../backup/bump-revision';
import { hideTokens } from '../../backup/hide-tokens';
import type { Rewrite } from '../../backup/snapshot-editor';
import type { ConfiguredTarget } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import type { KnownBackup } from '../cluster-state.repository';
import { changeNode, liftRestoredCordons } from '../disruption/execute-node-cleanup';
import type { StepTools, RestoreTools } from '../step-tools';
import { findMachine, targetOf } from '../step-target';
import { nodeNameOf } from '../../../domain/machines/reported-names';
import { bootstrap } from '../provision/execute-bootstrap';
import type { RestoreView } from '../../../domain/planner/model/stored/backups';
import { recordReadFailure, requireBackups } from './read-backup';
import { watchRestoreTransfer } from './watch-restore-transfer';
import type { Transfer } from '../../backup/transfer';
import type { EventDraft } from '../../../domain/shared/event-draft';

export async function createSecrets(
  { secrets, backups }: StepTools,
  { cluster }: ClusterRows,
): Promise<void> {
  const { id, spec, restore } = cluster;
  const heritage = restore && (await requireBackups(backups).keys.heritage(restore.clusterId));
  await secrets.ensure(id, spec.talosVersion, heritage);
}

/** Uploads and verifies a backup's snapshot, then bootstraps etcd from it. The call is recorded before it is sent. */
export async function recover(
  tools: StepTools,
  { machineId }: StepOf<'Recover'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { restore } = rows.cluster;
  if (restore === undefined) {
    return; // the restore has already ended
  }
  const target = await targetOf(tools, rows, findMachine(rows, machineId));
  const source = { hasFailed: false };
  async function* read({ clusterId, backupId: id }: RestoreView): AsyncGenerator<Uint8Array> {
    try {
      const { archive, keys } = requireBackups(tools.backups);
      yield* archive.read({ clusterId, id }, await keys.load(clusterId));
    } catch (error) {
      source.hasFailed = true;
      throw error;
    }
  }
  let skipped: string | undefined;
  try {
    skipped = await watchRestoreTransfer(tools, lease, rows.cluster, async (transfer) => {
      // Preparing the snapshot reads parts of the backup several times.
      const open = (): AsyncIterable<Uint8Array> => transfer.count('read', read(restore));
      const prepared = await bumpRevision(open, tools.now(), withoutOldTokens(rows, target));
      await requireBackups(tools.backups).snapshots.upload(
        target,
        transfer.count('upload', prepared.snapshot),
      );
      return prepared.skipped;
    });
  } catch (error) {
    const broken = damageOf(error);
    if (broken === undefined && !source.hasFailed) {
      throw error;
    }
    const find = (transfer: Transfer): Promise<KnownBackup | undefined> =>
      findOlder(requireBackups(tools.backups), restore, transfer);
    const older =
      broken === undefined ? undefined : await watchRestoreTransfer(tools, lease, rows.cluster, find);
    if (broken === undefined || older === undefined) {
      throw await recordReadFailure(tools, lease, rows.cluster, restore, error);
    }
    // Switch the restore to an older backup, which the next reconcile uploads.
    return tools.store.restoreOlder(lease, rows.cluster, broken, older);
  }
  if (restore.readFailure !== undefined) {
    await tools.store.recordRestore(lease, rows.cluster, { ...restore, readFailure: undefined });
  }
  if (skipped !== undefined) {
    await tools.store.recordEvent(lease, notBumped(skipped));
  }
  await bootstrap(tools, machineId, rows, lease, 'recover');
}

/** A cluster's own backups have no other token than its current one, until a rotation has deleted one. */
function withoutOldTokens({ cluster }: ClusterRows, { secrets }: ConfiguredTarget): Rewrite | undefined {
  const isCopy = cluster.restore?.clusterId !== cluster.id;
  return isCopy || cluster.credentials?.nodes !== undefined ? hideTokens(secrets, { isCopy }) : undefined;
}

const notBumped = (why: string): EventDraft => ({
  type: 'Warning',
  reason: 'RevisionNotBumped',
  message: `Could not raise the etcd revision (${why}). After the restore, restart kubelets and pods that watch the Kubernetes API.`,
});

/** Finds an older readable backup. During a store outage none is readable, so the restore waits for the newest. */
async function findOlder(
  { archive, keys, repository }: NonNullable<RestoreTools['backups']>,
  { clusterId, takenAt }: RestoreView,
  transfer: Transfer,
): Promise<KnownBackup | undefined> {
  const older = (await repository.listKept(clusterId)).filter(
    (b) => b.verified && !b.abandoned && b.takenAt < takenAt,
  );
  for (const backup of older.sort((a, b) => b.takenAt.getTime() - a.takenAt.getTime())) {
    try {
      await archive.verify(
        { clusterId, id: backup.id },
        await keys.load(clusterId),
        transfer.signal,
        transfer.begin('read'),
      );
      return backup;
    } catch (error) {
      if (damageOf(error) === undefined) {
        return undefined;
      }
    }
  }
  return undefined;
}

/**
 * Lists the Nodes that a restore brought back although their machines are gone. From another cluster's backup, that is
 * every Node. From the cluster's own, only Nodes with Quorate hostnames: a user's own Node would not register again.
 */
async function departedNodes(
  nodes: StepTools['nodes'],
  via: ConfiguredTarget,
  { cluster: { id, name, talosName = name, restore }, machines }: ClusterRows,
): Promise<readonly string[]> {
  if (restore === undefined) {
    return [];
  }
  const present = new Set(machines.map(nodeNameOf));
  const isForeign = restore.clusterId !== id;
  return (await nodes.listOlder(via, restore.takenAt)).filter(
    (node) =>
      !present.has(node) && (isForeign || [name, talosName].some((one) => isMachineHostname(one, node))),
  );
}

/** How long a restore waits for the deletion of stale Nodes. A restored webhook without its pods may reject every Node change. */
const NODES_LIMIT_MS = 60 * 60_000;

/** Ends a restore, with an event that reports the period whose writes were lost. */
export async function endRestore(
  tools: StepTools,
  { viaMachineId, staleNodes, lacksCa }: StepOf<'EndRestore'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, nodes, now } = tools;
  const { cluster } = rows;
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const { takenAt, begunAt = takenAt } = cluster.restore ?? { takenAt: new Date(0) };
  const left: string[] = [];
  for (const name of [...staleNodes, ...(await departedNodes(nodes, via, rows))]) {
    if (now().getTime() - begunAt.getTime() < NODES_LIMIT_MS) {
      await nodes.delete(via, name);
    } else if ((await changeNode(tools, { via, node: name, action: 'delete' }, lease)) !== undefined) {
      left.push(`Node ${name}`);
    }
  }
  await liftRestoredCordons(tools, via, rows, lease);
  const isInPlace = cluster.restore?.clusterId === cluster.id;
  // The old etcd served until its last machine was wiped, unless its only machine was destroyed first.
  const isWiped = isInPlace && cluster.restore.replaces === undefined;
  const lostUntil = (isWiped ? (cluster.bootstrapSentAt ?? cluster.bootstrappedAt) : undefined) ?? begunAt;
  if (isInPlace || cluster.spec.features.backupIntervalSeconds > 0) {
    await store.askForBackup(lease, cluster, 'schedule', now());
  }
  const event = restoredEvent(takenAt, isInPlace ? lostUntil : undefined, describeLeftovers(left, lacksCa));
  const ended = { from: takenAt, until: lostUntil, endedAt: now() };
  await store.withEvent(event).endRestore(lease, cluster, ended);
}

function describeLeftovers(left: readonly string[], lacksCa: string | undefined): string {
  const others = left.length === 0 ? '' : `; not removed yet: ${firstFew(left)}`;
  return lacksCa === undefined ? others : `${others}; ${lacksCa} may still have an old CA`;
}

/** A copy has lost no writes, so it has no `lostUntil`. */
function restoredEvent(takenAt: Date, lostUntil: Date | undefined, remarks: string): EventDraft {
  const backup = `the backup from ${formatTime(takenAt)}`;
  const outcome =
    lostUntil === undefined
      ? `the cluster was created from ${backup}, without its service-account token Secrets`
      : `etcd was restored to ${backup}; writes from then until ${formatTime(lostUntil)} are lost`;
  return {
    type: lostUntil === undefined ? 'Normal' : 'Warning',
    reason: 'Restored',
    message: `${outcome}${remarks}`,
  };
}

/** Ends a restore that did not happen, and backs up the data that the cluster has kept. */
export async function abandonRestore(
  { store, now }: StepTools,
  { because, isLost }: StepOf<'AbandonRestore'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const outcome = cluster.restore?.mayHaveEnded ? 'the restore was dropped' : 'the backup was not restored';
  const message = isLost
    ? `the restore failed, and must be requested again: ${because}`
    : `${outcome}, and the cluster keeps its data: ${because}`;
  await store.askForBackup(lease, cluster, 'schedule', now());
  await store
    .withEvent({ type: 'Warning', reason: 'RestoreAbandoned', message })
    .abandonRestore(lease, cluster, message, now());
}
