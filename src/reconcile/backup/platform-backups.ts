/** Backs up the platform database hourly from any one worker, with the same retention as cluster backups. */
import { DEFAULT_RETENTION, expiredBackups } from '../../domain/backups/retain-backups';
import { PLATFORM_BACKUP_INTERVAL_MS } from '../../domain/backups/schedule-backup';
import type { InstallationSummary, PlatformRecords } from '../ports/platform-records';
import { DomainError } from '../../domain/shared/errors';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import { AuditArchive } from './audit-archive';
import type { DatabaseCheck } from './database-check';
import { JournalArchive } from './journal-archive';
import type { PlatformArchive, PlatformBackup } from './platform-archive';
import { headOf, type JournalPosition } from './platform-records-format';

const LIST_EVERY_MS = 5 * 60_000;
/** Backups up to this age keep their journal, in case the newer ones are damaged. */
const JOURNAL_KEPT_MS = 86_400_000;

export interface PlatformBackupParts {
  readonly records: Pick<PlatformRecords, 'export' | 'listAuditRanges' | 'exportAuditRange' | 'summarize'>;
  readonly archive: PlatformArchive;
  readonly check: Pick<DatabaseCheck, 'isCurrent'>;
  readonly now: () => Date;
  readonly newId: () => string;
  readonly log?: Pick<ReconcileLog, 'warn'>;
}

interface BackupOptions {
  readonly signal?: AbortSignal | undefined;
  readonly audit?: AuditArchive;
  /** Verifies only this hour's share of the audit ranges that were stored earlier. */
  readonly sampledAt?: Date;
}

/** Takes and verifies a platform backup. @returns its ID. */
export async function backUpPlatform(
  { records, archive, newId, log }: PlatformBackupParts,
  { signal = new AbortController().signal, audit = new AuditArchive(archive), sampledAt }: BackupOptions = {},
): Promise<string> {
  const onFailure = (error: unknown): void =>
    log?.warn(
      { error: reasonOf(error) },
      'cannot store a range of the audit log; the backup holds its rows instead',
    );
  const ranges = await audit.store(records, { sampledAt, signal, onFailure });
  const id = newId();
  try {
    await archive.write(id, records.export(ranges), signal);
    await archive.verify(id, signal);
  } catch (error) {
    await archive.delete(id).catch(() => undefined);
    throw error;
  }
  return id;
}

interface KnownBackup extends PlatformBackup {
  readonly position: JournalPosition | undefined;
}

interface Listing extends InstallationSummary {
  /** This installation's backups, newest first. */
  readonly own: readonly KnownBackup[];
  /** The installation is empty and the store has an earlier one's backups, so it was probably started by mistake. */
  readonly wouldShadow: boolean;
}

export class PlatformBackupWorker {
  /** The newest backup of the current timeline. */
  private newest: Date | undefined;
  private listedAt = -Infinity;
  private taking: Promise<unknown> | undefined;
  /** The previous listing, which saves reading each backup's header again. */
  private known: readonly KnownBackup[] = [];

  private readonly audit: AuditArchive;

  constructor(private readonly parts: PlatformBackupParts) {
    this.audit = new AuditArchive(parts.archive);
  }

  /** Takes a backup if the store has no recent one. The caller keeps other workers from doing the same. */
  async poll(signal?: AbortSignal): Promise<void> {
    const listing = await this.list();
    if (this.parts.now().getTime() - (this.newest?.getTime() ?? 0) < PLATFORM_BACKUP_INTERVAL_MS) {
      return;
    }
    if (listing.wouldShadow) {
      const message =
        'this installation is empty, and the store has backups of an earlier one: restore it, or create a cluster';
      throw new DomainError('refused', 'BACKUP_AMBIGUOUS', message);
    }
    if (await this.parts.check.isCurrent()) {
      await this.take(signal);
      await this.prune(await this.list());
    }
  }

  /** Takes a backup if the current timeline has none. @returns whether there is one that journal records can follow. */
  async ensureBase(signal: AbortSignal): Promise<boolean> {
    const { wouldShadow } = await this.list();
    if (this.newest === undefined && !wouldShadow) {
      await this.take(signal);
      await this.list();
      return true;
    }
    return this.newest !== undefined;
  }

  /** Returns -1 if no backup is known. Other workers take backups too, so an old listing is renewed in the background. */
  ageSeconds(): number {
    const now = this.parts.now().getTime();
    if (Math.abs(now - this.listedAt) >= LIST_EVERY_MS) {
      this.list().catch(() => undefined);
    }
    return this.newest === undefined ? -1 : (now - this.newest.getTime()) / 1000;
  }

  /** At the first start, the hourly job and the journal both ask for a backup. */
  private take(signal: AbortSignal | undefined): Promise<unknown> {
    const options = { signal, audit: this.audit, sampledAt: this.parts.now() };
    return (this.taking ??= backUpPlatform(this.parts, options).finally(() => (this.taking = undefined)));
  }

  private async list(): Promise<Listing> {
    const { archive, records, now } = this.parts;
    this.listedAt = now().getTime();
    const summary = await records.summarize();
    const known = await Promise.all(
      (await archive.list()).map(
        async (backup) =>
          this.known.find(({ id, position }) => id === backup.id && position !== undefined) ?? {
            ...backup,
            position: (await headOf(archive.read(backup.id)))?.journal,
          },
      ),
    );
    const isCurrent = ({ position }: KnownBackup): boolean => position?.timeline === summary.timeline;
    const own = known.filter((backup) => isCurrent(backup) || backup.takenAt >= summary.installedAt);
    this.known = known;
    // Ignore future timestamps, which come from a wrong clock.
    this.newest = own.find((backup) => isCurrent(backup) && backup.takenAt <= now())?.takenAt;
    return { ...summary, own, wouldShadow: summary.isEmpty && own.length === 0 && known.length > 0 };
  }

  /** Deletes expired backups, and first the journal records that no recent backup needs. */
  private async prune({ own, timeline: current }: Listing): Promise<void> {
    const { archive, now } = this.parts;
    const expired = expiredBackups(
      own.map((backup) => ({ ...backup, verified: false })),
      DEFAULT_RETENTION,
    );
    const upTo = new Map<string, number>();
    for (const { id, takenAt, position } of own) {
      if (position !== undefined) {
        const isNeeded = !expired.includes(id) && now().getTime() - takenAt.getTime() < JOURNAL_KEPT_MS;
        const limit = isNeeded ? position.number : Infinity;
        upTo.set(position.timeline, Math.min(limit, upTo.get(position.timeline) ?? Infinity));
      }
    }
    // With a wrong clock, even the backup that was just taken can look expired.
    if (upTo.get(current) === Infinity) {
      upTo.delete(current);
    }
    await new JournalArchive(archive).prune(upTo);
    for (const id of expired) {
      await archive.delete(id);
    }
    await this.audit.prune();
  }
}
