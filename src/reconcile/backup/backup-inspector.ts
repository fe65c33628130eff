/** Verifies stored backups and test-restores a sample, one at a time. */
import { damageOf } from '../../domain/backups/evaluate-damage';
import { AGAIN_MS, DRILL_EVERY_MS, READ_EVERY_MS } from '../../domain/backups/schedule-inspection';
import type { RestoreDrill } from '../ports/restore-drill';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import type { StoredBackup } from './backup-schedule.repository';
import type { BackupTools } from './take-backup';

export type InspectionOutcome =
  | 'whole'
  | 'broken'
  | 'unread'
  | 'restores'
  | 'does-not-restore'
  | 'drill-skipped';

export interface BackupInspectorParts extends Pick<BackupTools, 'repository' | 'archive' | 'keys' | 'now'> {
  /** Runs restore drills; absent if this host has no etcd binary. */
  readonly drill?: RestoreDrill;
  readonly log: ReconcileLog;
  readonly ended: (outcome: InspectionOutcome) => void;
}

export class BackupInspector {
  constructor(private readonly parts: BackupInspectorParts) {}

  /** Runs all due verifications and restore drills. */
  async poll(signal: AbortSignal = new AbortController().signal): Promise<void> {
    while (!signal.aborted && (await this.readOne(signal))) {
      // Repeat until no verification is due.
    }
    while (
      !signal.aborted &&
      this.parts.drill !== undefined &&
      (await this.drillOne(this.parts.drill, signal))
    ) {
      // Repeat until no drill is due.
    }
  }

  private later(ms: number): Date {
    return new Date(this.parts.now().getTime() + ms);
  }

  private async readOne(signal: AbortSignal): Promise<boolean> {
    const { repository, archive, keys, now, ended } = this.parts;
    const backup = await repository.claimReading(now(), this.later(AGAIN_MS));
    if (backup === undefined) {
      return false;
    }
    try {
      const sha256 = await archive.verify(backup, await keys.load(backup.clusterId), signal);
      const broken = sha256 === backup.sha256 ? undefined : 'checksum mismatch';
      await repository.endReading(backup, now(), this.later(READ_EVERY_MS), broken);
      ended(broken === undefined ? 'whole' : 'broken');
    } catch (error) {
      const broken = damageOf(error);
      if (signal.aborted) {
        return false;
      }
      if (broken === undefined) {
        return this.unread(backup, error);
      }
      // Recheck a broken backup soon, in case the store was only unmounted.
      await repository.endReading(backup, now(), this.later(AGAIN_MS), broken);
      ended('broken');
    }
    return true;
  }

  /** A failed drill is reported but does not mark the backup broken: it is intact, and may be the only copy. */
  private async drillOne(drill: RestoreDrill, signal: AbortSignal): Promise<boolean> {
    const { repository, now, ended, log } = this.parts;
    const backup = await repository.claimDrill(now(), this.later(AGAIN_MS));
    if (backup === undefined) {
      return false;
    }
    const store = { isUnavailable: false };
    try {
      const snapshot = this.read(backup, () => (store.isUnavailable = true));
      const found = await drill.run(snapshot, signal);
      await repository.endDrill(backup, now(), this.later(DRILL_EVERY_MS), found);
      if ('needsEtcd' in found) {
        log.warn({ backup: backup.id }, `restore drill skipped: add etcd ${found.needsEtcd} to the PATH`);
      }
      ended('needsEtcd' in found ? 'drill-skipped' : 'restores');
    } catch (error) {
      if (signal.aborted) {
        return false;
      }
      if (store.isUnavailable) {
        return this.unread(backup, error);
      }
      log.warn({ backup: backup.id, error: reasonOf(error) }, 'restore drill failed');
      await repository.endDrill(backup, now(), this.later(AGAIN_MS));
      ended('does-not-restore');
    }
    return true;
  }

  /** `onUnavailable` is called if the store or key is unavailable, which is not the backup's fault. */
  private async *read(
    { id, clusterId }: StoredBackup,
    onUnavailable: () => void,
  ): AsyncGenerator<Uint8Array> {
    const { archive, keys } = this.parts;
    try {
      yield* archive.read({ id, clusterId }, await keys.load(clusterId));
    } catch (error) {
      if (damageOf(error) === undefined) {
        onUnavailable();
      }
      throw error;
    }
  }

  /** Logs a failed read and lets the claim expire. Returns false to end this round of checks. */
  private unread(backup: StoredBackup, error: unknown): false {
    const { log, ended } = this.parts;
    log.warn({ backup: backup.id, error: reasonOf(error) }, 'a stored backup could not be read');
    ended('unread');
    return false;
  }
}
