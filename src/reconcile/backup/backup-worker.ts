/** Takes due backups concurrently, and deletes expired ones. */
import {
  chooseBackups,
  isSlow,
  surplusSlowBackups,
  type BackupLimits,
  type RunningBackup,
} from '../../domain/backups/choose-backups';
import { describeBackupFailure, isBucketError } from '../../domain/backups/describe-failure';
import { KEPT_AFTER_DELETION_MS } from '../../domain/backups/retain-backups';
import { thinBackups } from '../../domain/backups/thin-backups';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import type { BackupTask, DueSchedule } from './backup-schedule.repository';
import { INTERRUPTED, takeBackup, type BackupOutcome, type BackupTools } from './take-backup';
import { REPORT_EVERY_MS, Transfer } from './transfer';

export interface BackupWorkerOptions {
  readonly limits: BackupLimits;
  /** Separate slots for tenant buckets, which may hang. */
  readonly tenantBucketLimits: BackupLimits;
  /** The claim duration, after which another worker takes over. It is renewed with each report of progress. */
  readonly claimMs: number;
  readonly reportEveryMs: number;
}

/** Retry delay after a failed delete, so that it does not block the others. */
const DELETED_AGAIN_MS = 3_600_000;

export const BACKUP_WORKER_DEFAULTS: BackupWorkerOptions = {
  limits: { total: 4, perTenant: 2 },
  tenantBucketLimits: { total: 8, perTenant: 1 },
  claimMs: 60_000,
  reportEveryMs: REPORT_EVERY_MS,
};

export interface BackupWorkerParts extends BackupTools {
  readonly log: ReconcileLog;
  readonly ended: (outcome: BackupOutcome, seconds: number) => void;
}

interface Running extends RunningBackup {
  readonly external: boolean;
  readonly transfer: Transfer;
  readonly done: Promise<void>;
}

export class BackupWorker {
  private isStopped = false;
  private readonly running = new Map<string, Running>();
  /** The tenants whose last backup to their own bucket was slow. */
  private readonly slowTenants = new Set<string>();
  private claiming: Promise<void> = Promise.resolve();
  /** More backups are due than there are slots, so a freed slot is refilled without waiting for a poll. */
  private hasBacklog = false;

  constructor(
    private readonly parts: BackupWorkerParts,
    private readonly options: BackupWorkerOptions = BACKUP_WORKER_DEFAULTS,
  ) {}

  async stop(): Promise<void> {
    this.isStopped = true;
    this.running.forEach(({ transfer }) => transfer.abort(INTERRUPTED));
    await this.claiming;
    this.hasBacklog = false;
    await Promise.all([...this.running.values()].map(({ done }) => done));
  }

  /** Starts due backups without waiting for them. */
  async poll(): Promise<void> {
    const { repository, now } = this.parts;
    await repository.keepSchedules(now());
    for (const external of [false, true]) {
      surplusSlowBackups(this.runningIn(external), now()).forEach(({ transfer }) =>
        transfer.abort(INTERRUPTED),
      );
    }
    await this.fillSlots('poll');
  }

  /** Calls are serialized, so that two never take the same slot. */
  private fillSlots(cause: 'poll' | 'free-slot'): Promise<void> {
    const filled = this.claiming.then(() =>
      cause === 'poll' || this.hasBacklog ? this.claimDue() : undefined,
    );
    this.claiming = filled.catch(() => undefined);
    return filled;
  }

  private async claimDue(): Promise<void> {
    const { repository, now } = this.parts;
    const due = (await repository.listDue(now())).filter(({ clusterId }) => !this.running.has(clusterId));
    const chosen = this.isStopped ? [] : [...this.choose(due, false), ...this.choose(due, true)];
    this.hasBacklog = due.length > chosen.length;
    for (const { clusterId, external } of chosen) {
      const task = await repository.claim(clusterId, now(), this.claimedUntil());
      if (task !== undefined) {
        this.start(task, external);
      }
    }
  }

  private start(task: BackupTask, external: boolean): void {
    const { now } = this.parts;
    const { clusterId, tenantId, managed } = task;
    const backup = { tenantId, managed, startedAt: now() };
    const transfer = new Transfer();
    if (this.isStopped) {
      transfer.abort(INTERRUPTED);
    }
    const done = this.run(task, transfer).finally(() => {
      this.running.delete(clusterId);
      if (external && isSlow(backup, now())) {
        this.slowTenants.add(tenantId);
      } else if (external) {
        this.slowTenants.delete(tenantId);
      }
      // Ignore errors here: the next poll retries and reports them.
      this.fillSlots('free-slot').catch(() => undefined);
    });
    this.running.set(clusterId, { ...backup, external, transfer, done });
  }

  private runningIn(external: boolean): Running[] {
    return [...this.running.values()].filter((one) => one.external === external);
  }

  private choose(due: readonly DueSchedule[], external: boolean): DueSchedule[] {
    return chooseBackups(
      due.filter((turn) => turn.external === external),
      this.runningIn(external),
      external ? this.options.tenantBucketLimits : this.options.limits,
      this.parts.now(),
      external ? this.slowTenants : undefined,
    );
  }

  private claimedUntil(): Date {
    return new Date(this.parts.now().getTime() + this.options.claimMs);
  }

  private async run(task: BackupTask, transfer: Transfer): Promise<void> {
    const { repository, log, now, ended } = this.parts;
    const startedAt = now().getTime();
    // A stalled transfer reports nothing, so a claim that is held shows that its backup makes progress.
    const stopWatching = transfer.watch((progress) => {
      repository.extend(task, this.claimedUntil(), { ...progress, at: now() }).then(
        (mine) => (mine ? undefined : transfer.abort(INTERRUPTED)),
        () => undefined, // the claim outlasts further renewal attempts
      );
    }, this.options.reportEveryMs);
    try {
      const outcome = await takeBackup(this.parts, task, transfer);
      ended(outcome, (now().getTime() - startedAt) / 1000);
      if (outcome === 'taken') {
        await repository.retire(thinBackups(await repository.listKept(task.clusterId), now()), now());
      }
    } catch (error) {
      log.warn({ cluster: task.clusterId, error: reasonOf(error) }, 'cannot record a backup');
    } finally {
      stopWatching();
    }
  }

  /** Deletes each backup's stored object before its database row, so that none is left untracked. */
  async deleteExpired(signal?: AbortSignal): Promise<void> {
    const { repository, keys, now } = this.parts;
    const checkedAt = now();
    await repository.watchRetention(checkedAt);
    const goneBefore = new Date(checkedAt.getTime() - KEPT_AFTER_DELETION_MS);
    for (const clusterId of await repository.listForgotten(goneBefore)) {
      const left = await repository.listKept(clusterId);
      await repository.retire(
        left.map(({ id }) => id),
        now(),
      );
      await keys.destroy(clusterId);
      await repository.forgetCluster(clusterId);
    }
    await this.deleteRetired(signal);
  }

  private async deleteRetired(signal: AbortSignal | undefined): Promise<void> {
    const { repository, archive, now, log } = this.parts;
    let retired = await repository.listRetired(now());
    for (let [name] = retired; name !== undefined && signal?.aborted !== true; [name] = retired) {
      const { id, clusterId } = name;
      // Buckets that hang can make one run last longer than this delay.
      const again = new Date(now().getTime() + DELETED_AGAIN_MS);
      await repository.retire([id], again);
      try {
        await archive.delete(name);
      } catch (error) {
        // Postpone the cluster's other deletions too.
        const others = retired.filter((other) => other.clusterId === clusterId);
        await repository.retire(
          others.map((other) => other.id),
          again,
        );
        log.warn(
          { cluster: clusterId, error: reasonOf(error) },
          'cannot delete a backup; retrying in an hour',
        );
        if (!isBucketError(error)) {
          return; // the platform's store may be down for all clusters
        }
        await repository.recordUndeleted(
          others.map((other) => other.id),
          describeBackupFailure(error),
          now(),
        );
        retired = await repository.listRetired(now());
        continue;
      }
      await repository.forget(id);
      retired = retired.length > 1 ? retired.slice(1) : await repository.listRetired(now());
    }
  }
}
