/** Backs up the platform database hourly from any one worker, with the same retention as cluster backups. */
import { DEFAULT_RETENTION, expiredBackups } from '../../domain/backup/retain-backups';
import { PLATFORM_BACKUP_INTERVAL_MS } from '../../domain/backup/schedule-backup';
import type { PlatformRecords } from '../ports/platform-records';
import type { PlatformArchive } from './platform-archive';

const LIST_EVERY_MS = 5 * 60_000;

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

export class PlatformBackupWorker {
  private newest: Date | undefined;
  private listedAt = -Infinity;

  constructor(private readonly parts: PlatformBackupParts) {}

  /** Takes a backup if the store has no recent one. The caller keeps other workers from doing the same. */
  async poll(signal?: AbortSignal): Promise<void> {
    const { archive, now } = this.parts;
    const known = await this.list();
    const takenAt = now();
    if (takenAt.getTime() - (this.newest?.getTime() ?? 0) < PLATFORM_BACKUP_INTERVAL_MS) {
      return;
    }
    await backUpPlatform(this.parts, signal);
    this.newest = takenAt;
    const kept = known.map((backup) => ({ ...backup, verified: false }));
    for (const id of expiredBackups(kept, DEFAULT_RETENTION)) {
      await archive.delete(id);
    }
  }

  /** Returns -1 if no backup is known. Other workers take backups too, so an old listing is renewed in the background. */
  ageSeconds(): number {
    const now = this.parts.now().getTime();
    if (now - this.listedAt >= LIST_EVERY_MS) {
      this.list().catch(() => undefined);
    }
    return this.newest === undefined ? -1 : (now - this.newest.getTime()) / 1000;
  }

  private async list(): ReturnType<PlatformArchive['list']> {
    const { archive, now } = this.parts;
    this.listedAt = now().getTime();
    const known = await archive.list();
    // Ignore future timestamps, which come from a wrong clock.
    this.newest = known.find(({ takenAt }) => takenAt <= now())?.takenAt;
    return known;
  }
}
