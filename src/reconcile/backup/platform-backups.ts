/** Backs up the platform database hourly from any one worker, with the same retention as cluster backups. */
import { DEFAULT_RETENTION, expiredBackups } from '../../domain/backup/retain-backups';
import { PLATFORM_BACKUP_INTERVAL_MS } from '../../domain/backup/schedule-backup';
import type { PlatformRecords } from '../ports/platform-records';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import type { PlatformArchive } from './platform-archive';

const POLL_MS = 5 * 60_000;

export interface PlatformBackupParts {
  readonly records: PlatformRecords;
  readonly archive: PlatformArchive;
  readonly now: () => Date;
  readonly newId: () => string;
}

/** Takes and verifies a platform backup. @returns its ID. */
export async function backUpPlatform(
  { records, archive, newId }: PlatformBackupParts,
  signal: AbortSignal = new AbortController().signal,
): Promise<string> {
  const id = newId();
  try {
    await archive.write(id, records.export(), signal);
    await archive.verify(id, signal);
  } catch (error) {
    await archive.delete(id).catch(() => undefined);
    throw error;
  }
  return id;
}

export interface PlatformBackupWorkerParts extends PlatformBackupParts {
  readonly log: ReconcileLog;
  /** Receives the time of the newest backup from any worker. */
  readonly seen: (newest: Date) => void;
  /** Jitter from 0 to 1, to spread the polls of workers that start together. */
  readonly jitter: () => number;
}

export class PlatformBackupWorker {
  private timer: NodeJS.Timeout | undefined;
  private polling: Promise<void> = Promise.resolve();
  private readonly ending = new AbortController();

  constructor(private readonly parts: PlatformBackupWorkerParts) {}

  start(): void {
    this.scheduleCheck(POLL_MS * 0.1 * this.parts.jitter());
  }

  async stop(): Promise<void> {
    this.ending.abort();
    clearTimeout(this.timer);
    await this.polling;
  }

  /** Takes a backup if the store has no recent one. A duplicate from another worker soon expires. */
  async poll(): Promise<void> {
    const { archive, now, seen } = this.parts;
    const known = await archive.list();
    // Ignore future timestamps, which come from a wrong clock.
    const newest = known.find(({ takenAt }) => takenAt <= now());
    if (newest !== undefined && now().getTime() - newest.takenAt.getTime() < PLATFORM_BACKUP_INTERVAL_MS) {
      seen(newest.takenAt);
      return;
    }
    const takenAt = now();
    await backUpPlatform(this.parts, this.ending.signal);
    seen(takenAt);
    const kept = known.map((backup) => ({ ...backup, verified: false }));
    for (const id of expiredBackups(kept, DEFAULT_RETENTION)) {
      await archive.delete(id);
    }
  }

  private scheduleCheck(ms: number): void {
    this.timer = setTimeout(() => {
      this.polling = this.poll()
        .catch((error: unknown) => this.parts.log.warn({ error: reasonOf(error) }, 'platform backup failed'))
        .finally(() =>
          this.ending.signal.aborted
            ? undefined
            : this.scheduleCheck(POLL_MS * (0.9 + 0.2 * this.parts.jitter())),
        );
    }, ms);
  }
}
