/** Takes one backup of a cluster. An interrupted backup never appears in listings. */
import { effectiveBackupSeconds, minBackupSeconds } from '../../domain/clusters/backup-interval';
import { describeBackupFailure } from '../../domain/backups/describe-failure';
import { nextBackupAt } from '../../domain/backups/schedule-backup';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterSecrets } from '../ports/cluster-secrets';
import type { EtcdSnapshots } from '../ports/etcd-snapshots';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import type { BackupArchive, StoredSnapshot } from './backup-archive';
import type { BackupScheduleRepository, BackupTask } from './backup-schedule.repository';
import type { BackupKeys } from './backup-keys';
import { backupSources } from './backup-sources';
import type { Transfer } from './transfer';

export interface BackupTools {
  readonly repository: BackupScheduleRepository;
  readonly archive: BackupArchive;
  readonly keys: BackupKeys;
  readonly secrets: ClusterSecrets;
  readonly snapshots: EtcdSnapshots;
  readonly now: () => Date;
  readonly newId: () => string;
}

/** The abort reason when the worker shuts down, needs the slot of a slow backup, or has lost its claim. */
export const INTERRUPTED = new Error('the worker interrupted the backup');

export type BackupOutcome = 'taken' | 'failed' | 'lost';

/** Records a cluster's failure in its schedule instead of throwing. */
export async function takeBackup(
  tools: BackupTools & { readonly log?: ReconcileLog },
  task: BackupTask,
  transfer: Transfer,
): Promise<BackupOutcome> {
  const { signal } = transfer;
  const { repository, archive, now } = tools;
  const spread = spreadOf(task.clusterId);
  const intervalWith = (minSeconds: number): number =>
    effectiveBackupSeconds(task.wantedSeconds, minSeconds) * 1000;
  const takenAt = now();
  const name = { clusterId: task.clusterId, id: tools.newId() };
  let mayBeListed = false;
  try {
    await repository.begin(task, name.id);
    const stored = await store(tools, task, name.id, transfer);
    const cost = { bytes: stored.snapshotBytes, seconds: (now().getTime() - takenAt.getTime()) / 1000 };
    const minIntervalSeconds = minBackupSeconds(cost, task.minIntervalSeconds);
    const taken = { ...stored, id: name.id, takenAt, verifiedAt: now(), minIntervalSeconds };
    // Count from the start, so that the time a backup takes does not add to the interval.
    const dueAt = nextBackupAt({
      now: takenAt,
      intervalMs: intervalWith(minIntervalSeconds),
      spread,
      failures: 0,
    });
    mayBeListed = true;
    if (!(await repository.succeed(task, taken, dueAt))) {
      await archive.delete(name);
      return 'lost';
    }
    return 'taken';
  } catch (error) {
    // An interruption is not a failure: the backup stays due.
    const isInterrupted = signal.reason === INTERRUPTED;
    const failures = task.failures + (isInterrupted ? 0 : 1);
    // A requested backup is retried even if scheduled backups are off.
    const intervalMs = intervalWith(task.minIntervalSeconds) || ASKED_AGAIN_MS;
    const next = isInterrupted ? undefined : nextBackupAt({ spread, intervalMs, now: now(), failures });
    if (!mayBeListed) {
      // If this delete fails, the next attempt cleans up: the schedule holds the backup's ID.
      await archive.delete(name).catch(() => undefined);
    }
    const cause: unknown = signal.aborted ? signal.reason : error;
    const failure = { error: reasonOf(cause), failures, failedAt: now(), dueAt: next ?? now() };
    const message = describeBackupFailure(cause);
    tools.log?.warn({ cluster: task.clusterId, error: failure.error }, 'etcd backup failed');
    await repository.fail(task, isInterrupted ? failure : { ...failure, cause: { at: takenAt, message } });
    return 'failed';
  }
}

const ASKED_AGAIN_MS = 3_600_000;

/** Tries members in order until one delivers a full snapshot, then verifies the stored copy. */
async function store(
  { archive, keys, secrets, snapshots }: BackupTools,
  { clusterId, machines, managed, reason }: BackupTask,
  id: string,
  transfer: Transfer,
): Promise<StoredSnapshot> {
  const { signal } = transfer;
  const bundle = await secrets.load(clusterId);
  const key = await keys.ensure(clusterId, bundle);
  const name = { clusterId, id };
  // Any other backup is about to be relied on, or goes to a store that the platform does not control.
  const isRoutine = async (): Promise<boolean> =>
    reason === 'schedule' && (managed || (await archive.goesToPlatform(name)));
  let failure: unknown = new DomainError('unavailable', 'NO_HEALTHY_MEMBER', 'no etcd member is healthy');
  for await (const target of backupSources(snapshots, machines, bundle)) {
    try {
      const snapshot = transfer.count('snapshot', snapshots.take(target, signal));
      if (await isRoutine()) {
        return await archive.writeChunked(name, key, snapshot, signal, (stored) =>
          transfer.count('verify', stored),
        );
      }
      const stored = await archive.write(name, key, snapshot, signal);
      if ((await archive.verify(name, key, signal, transfer.begin('verify'))) !== stored.sha256) {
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
