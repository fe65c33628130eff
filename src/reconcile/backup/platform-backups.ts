/** Backs up the platform's own database each hour, by whichever worker looks first, and keeps as many as of a cluster. */
import { DEFAULT_RETENTION, expiredBackups } from '../../domain/backup/retain-backups';
import { PLATFORM_BACKUP_INTERVAL_MS } from '../../domain/backup/schedule-backup';
import type { PlatformRecords } from '../ports/platform-records';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import type { PlatformArchive } from './platform-archive';

const LOOK_MS = 5 * 60_000;

export interface PlatformBackupParts {
  readonly records: PlatformRecords;
  readonly archive: PlatformArchive;
  readonly now: () => Date;
  readonly newId: () => string;
}

/** Read back to its end before it is named. @returns its id. */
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
  /** When the newest one was taken, whoever took it. */
  readonly seen: (newest: Date) => void;
  /** 0 to 1: two workers that start together do not look together. */
  readonly jitter: () => number;
}

export class PlatformBackupWorker {
  private timer: NodeJS.Timeout | undefined;
  private looking: Promise<void> = Promise.resolve();
  private readonly ending = new AbortController();

  constructor(private readonly parts: PlatformBackupWorkerParts) {}

  start(): void {
    this.lookIn(LOOK_MS * 0.1 * this.parts.jitter());
  }

  async stop(): Promise<void> {
    this.ending.abort();
    clearTimeout(this.timer);
    await this.looking;
  }

  /** The store says whose turn it is: two workers at once make two backups, and one of them is soon not kept. */
  async look(): Promise<void> {
    const { archive, now, seen } = this.parts;
    const known = await archive.list();
    // One from the future was dated by a clock that was wrong: it says nothing of the last hour.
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

  private lookIn(ms: number): void {
    this.timer = setTimeout(() => {
      this.looking = this.look()
        .catch((error: unknown) => this.parts.log.warn({ error: reasonOf(error) }, 'platform backup failed'))
        .finally(() =>
          this.ending.signal.aborted ? undefined : this.lookIn(LOOK_MS * (0.9 + 0.2 * this.parts.jitter())),
        );
    }, ms);
  }
}
