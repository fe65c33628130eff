/** Takes one backup of a cluster. An interrupted backup never appears in listings. */
import { orderSources } from '../../domain/backup/order-sources';
import { nextBackupAt } from '../../domain/backup/schedule-backup';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterSecrets } from '../ports/cluster-secrets';
import type { EtcdSnapshots } from '../ports/etcd-snapshots';
import { reasonOf } from '../runtime/reason-of';
import type { BackupArchive, StoredSnapshot } from './backup-archive';
import type { BackupScheduleRepository, BackupTask } from './backup-schedule.repository';
import type { BackupKeys } from './backup-keys';

export interface BackupTools {
  readonly repository: BackupScheduleRepository;
  readonly archive: BackupArchive;
  readonly keys: BackupKeys;
  readonly secrets: ClusterSecrets;
  readonly snapshots: EtcdSnapshots;
  readonly now: () => Date;
  readonly newId: () => string;
}

/** The abort reason when the worker shuts down. */
export const INTERRUPTED = new Error('the worker is stopping');

export type BackupOutcome = 'taken' | 'failed' | 'lost';

/** Records a cluster's failure in its schedule instead of throwing. */
export async function takeBackup(
  tools: BackupTools,
  task: BackupTask,
  signal: AbortSignal,
): Promise<BackupOutcome> {
  const { repository, archive, now } = tools;
  const turn = { intervalMs: task.intervalMs, spread: spreadOf(task.clusterId) };
  const name = { clusterId: task.clusterId, id: tools.newId() };
  let mayBeListed = false;
  try {
    await repository.begin(task, name.id);
    const takenAt = now();
    const stored = await store(tools, task, name.id, signal);
    const taken = { ...stored, id: name.id, takenAt, verifiedAt: now() };
    const dueAt = nextBackupAt({ ...turn, now: now(), failures: 0 });
    mayBeListed = true;
    if (!(await repository.succeed(task, taken, dueAt))) {
      await archive.delete(name);
      return 'lost';
    }
    return 'taken';
  } catch (error) {
    // A shutdown is not a failure: the next worker takes the backup.
    const isInterrupted = signal.reason === INTERRUPTED;
    const failures = task.failures + (isInterrupted ? 0 : 1);
    // A requested backup is retried even if scheduled backups are off.
    const intervalMs = task.intervalMs === 0 ? ASKED_AGAIN_MS : task.intervalMs;
    const next = isInterrupted ? undefined : nextBackupAt({ ...turn, intervalMs, now: now(), failures });
    if (!mayBeListed) {
      // If this delete fails, the next attempt cleans up: the schedule holds the backup's ID.
      await archive.delete(name).catch(() => undefined);
    }
    await repository.fail(task, { error: reasonOf(error), failures, dueAt: next ?? now() });
    return 'failed';
  }
}

const ASKED_AGAIN_MS = 3_600_000;

/** Tries members in order until one delivers a full snapshot, then verifies the stored copy. */
async function store(
  { archive, keys, secrets, snapshots }: BackupTools,
  { clusterId, machines }: BackupTask,
  id: string,
  signal: AbortSignal,
): Promise<StoredSnapshot> {
  const bundle = await secrets.load(clusterId);
  const key = await keys.ensure(clusterId, bundle);
  let failure: unknown = new DomainError('unavailable', 'NO_HEALTHY_MEMBER', 'no etcd member is healthy');
  for (const { talosEndpoint, kubernetesEndpoint } of orderSources(machines)) {
    const target = { talosEndpoint, kubernetesEndpoint, role: 'control-plane', secrets: bundle } as const;
    try {
      const stored = await archive.write({ clusterId, id }, key, snapshots.take(target, signal), signal);
      if ((await archive.verify({ clusterId, id }, key, signal)) !== stored.sha256) {
        throw new DomainError('refused', 'BACKUP_CHANGED', 'the stored backup does not match the upload');
      }
      return stored;
    } catch (error) {
      signal.throwIfAborted();
      failure = error;
    }
  }
  throw failure;
}

/** A stable jitter in [0, 1] per cluster, from the random last digits of its ID. */
const spreadOf = (clusterId: string): number => parseInt(clusterId.slice(-4), 16) / 0xffff;
