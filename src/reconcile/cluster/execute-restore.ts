/** Carries out the steps by which an etcd begins anew from a backup. */
import type { RestoreView } from '../../domain/planner/cluster-snapshot';
import type { ClusterStep, ClusterStepType } from '../../domain/planner/cluster-step';
import { isMachineHostname } from '../../domain/cluster/machine-hostname';
import { damageOf } from '../../domain/backup/judge-damage';
import { DomainError } from '../../domain/shared/errors';
import { firstFew } from '../../domain/shared/first-few';
import { saidAt } from '../../domain/shared/said-at';
import type { BackupArchive } from '../backup/backup-archive';
import type { BackupBook } from '../backup/backup-book';
import type { BackupKeys } from '../backup/backup-keys';
import { bumpRevision } from '../backup/bump-revision';
import type { EtcdSnapshots } from '../ports/etcd-snapshots';
import type { ConfiguredTarget } from '../ports/talos-machines';
import type { Lease } from '../runtime/lease';
import type { ClusterRows } from './cluster-rows';
import type { Happening, KnownBackup } from './cluster-store';
import type { StepTools } from './execute-step';
import { findMachine, targetOf } from './step-target';
import { nodeNameOf } from '../../domain/machine/reported-names';
import { bootstrap } from './execute-bootstrap';
import { REBUILD_ACTOR } from '../../domain/planner/plan-restore';

type StepOf<T extends ClusterStepType> = Extract<ClusterStep, { type: T }>;

export interface RestoreTools {
  /** Absent: this installation has no store for backups. */
  readonly backups?: {
    readonly archive: BackupArchive;
    readonly book: Pick<BackupBook, 'listKept'>;
    readonly keys: BackupKeys;
    readonly snapshots: EtcdSnapshots;
  };
}

/** Nothing is wiped for a backup that cannot be read: all of it is read first. */
export async function beginRestore(
  { store, now, ...tools }: StepTools,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { restore } = rows.cluster;
  if (restore === undefined) {
    return; // ended meanwhile
  }
  const { archive, keys } = requireBackups(tools.backups);
  try {
    const name = { clusterId: restore.clusterId, id: restore.backupId };
    // A rebuild has nothing left to protect, and falls back to an older backup later.
    if (restore.by !== REBUILD_ACTOR) {
      await archive.verify(name, await keys.load(restore.clusterId));
    }
  } catch (error) {
    const broken = damageOf(error);
    // A new cluster waits: without its backup it would begin empty.
    if (broken === undefined || (rows.cluster.bootstrappedAt ?? restore.superseded) === undefined) {
      throw error;
    }
    const message = `the backup of ${saidAt(restore.takenAt)} cannot be restored: ${broken}; nothing was changed`;
    await store
      .telling({ type: 'Warning', reason: 'RestoreRefused', message })
      .refuseRestore(lease, rows.cluster, { broken, message });
    return;
  }
  const message = `its control plane is wiped, and etcd restored to what it was at ${saidAt(restore.takenAt)}`;
  await store.telling({ type: 'Warning', reason: 'Restoring', message }).beginRestore(lease, rows, now());
}

export async function createSecrets(
  { secrets, backups }: StepTools,
  { cluster }: ClusterRows,
): Promise<void> {
  const { id, spec, restore } = cluster;
  const heritage = restore && (await requireBackups(backups).keys.heritage(restore.clusterId));
  await secrets.ensure(id, spec.talosVersion, heritage);
}

function requireBackups(backups: RestoreTools['backups']): NonNullable<RestoreTools['backups']> {
  if (backups === undefined) {
    const message = 'a cluster waits for its restore, and this installation has no store for backups';
    throw new DomainError('refused', 'BACKUPS_OFF', message, {
      help: 'Set BACKUP_DIR or BACKUP_BUCKET as it was.',
    });
  }
  return backups;
}

/**
 * The machine is given all of the backup, and its last byte has been judged, before etcd is told to start on it. Recorded
 * before that is sent, as a bootstrap is.
 */
export async function recover(
  tools: StepTools,
  { machineId }: StepOf<'Recover'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { restore } = rows.cluster;
  if (restore === undefined) {
    return; // ended meanwhile
  }
  const backups = requireBackups(tools.backups);
  const target = await targetOf(tools, rows, findMachine(rows, machineId));
  const key = await backups.keys.load(restore.clusterId);
  const name = { clusterId: restore.clusterId, id: restore.backupId };
  let skipped: string | undefined;
  try {
    const prepared = await bumpRevision(() => backups.archive.read(name, key), tools.now());
    skipped = prepared.skipped;
    await backups.snapshots.upload(target, prepared.snapshot);
  } catch (error) {
    const broken = damageOf(error);
    const older = broken === undefined ? undefined : await findOlder(backups, restore, key);
    if (broken === undefined || older === undefined) {
      throw error;
    }
    // The next pass begins from that one.
    return tools.store.restoreOlder(lease, rows.cluster, broken, older);
  }
  if (skipped !== undefined) {
    await tools.store.recordHappening(lease, notBumped(skipped));
  }
  await bootstrap(tools, machineId, rows, lease, 'recover');
}

const notBumped = (why: string): Happening => ({
  type: 'Warning',
  reason: 'RevisionNotBumped',
  message: `Could not raise the etcd revision (${why}). After the restore, restart kubelets and pods that watch the Kubernetes API.`,
});

/** A store that is away for a while has none of them: then the newest is waited for, and nothing older takes its place. */
async function findOlder(
  { archive, book }: NonNullable<RestoreTools['backups']>,
  { clusterId, takenAt }: RestoreView,
  key: Uint8Array,
): Promise<KnownBackup | undefined> {
  const older = (await book.listKept(clusterId)).filter((b) => b.verified && b.takenAt < takenAt);
  for (const backup of older.sort((a, b) => b.takenAt.getTime() - a.takenAt.getTime())) {
    try {
      await archive.verify({ clusterId, id: backup.id }, key);
      return backup;
    } catch (error) {
      if (damageOf(error) === undefined) {
        throw error;
      }
    }
  }
  return undefined;
}

/**
 * A backup brings along the Nodes of machines that left between it and the restore. Of another cluster's that is whatever
 * registered before the backup was taken; of its own those that are named as its machines are: somebody else may run a Node
 * in it, whose kubelet would not register again.
 */
async function departedNodes(
  nodes: StepTools['nodes'],
  via: ConfiguredTarget,
  { cluster: { id, name, restore }, machines }: ClusterRows,
): Promise<readonly string[]> {
  if (restore === undefined) {
    return [];
  }
  const present = new Set(machines.map(nodeNameOf));
  const isForeign = restore.clusterId !== id;
  return (await nodes.listOlder(via, restore.takenAt)).filter(
    (node) => !present.has(node) && (isForeign || isMachineHostname(name, node)),
  );
}

/** A webhook that came back with the backup, and whose pods did not, may refuse every change of a Node. */
const NODES_LIMIT_MS = 60 * 60_000;

/** The loss is told in full: from the backup to the moment when the restore began. */
export async function endRestore(
  tools: StepTools,
  { viaMachineId, staleNodes }: StepOf<'EndRestore'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, nodes, now } = tools;
  const { cluster } = rows;
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const { takenAt, begunAt = takenAt } = cluster.restore ?? { takenAt: new Date(0) };
  const left: string[] = [];
  for (const name of [...staleNodes, ...(await departedNodes(nodes, via, rows))]) {
    await nodes.delete(via, name).catch((error: unknown) => {
      if (!(error instanceof DomainError) || now().getTime() - begunAt.getTime() < NODES_LIMIT_MS) {
        throw error;
      }
      left.push(`Node ${name}`);
    });
  }
  const others = left.length === 0 ? '' : `; still there: ${firstFew(left)}`;
  const message = `etcd is what it was at ${saidAt(takenAt)}; what was written until ${saidAt(begunAt)} is lost${others}`;
  await store.telling({ type: 'Warning', reason: 'Restored', message }).endRestore(lease, cluster);
}
