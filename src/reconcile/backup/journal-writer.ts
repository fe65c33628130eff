/** Copies changed rows to the backup store, so that a platform restore has the changes since the last backup. */
import { DomainError } from '../../domain/shared/errors';
import { within } from '../../platform/within';
import type { PlatformRecords } from '../ports/platform-records';
import type { DatabaseCheck } from './database-check';
import type { JournalArchive } from './journal-archive';
import type { PlatformBackupWorker } from './platform-backups';

/** How long a reconcile waits for a record. If it takes longer, the cluster's status says so. */
const WAIT_MS = 3_000;
/** After a failure, only the periodic job tries again for this long. Otherwise every waiting cluster would. */
const RETRY_MS = 5_000;

export interface JournalStore {
  readonly journal: JournalArchive;
  readonly backups: Pick<PlatformBackupWorker, 'ensureBase'>;
  readonly check: Pick<DatabaseCheck, 'compare'>;
}

export class JournalWriter {
  private running: Promise<unknown> = Promise.resolve();
  private queued: Promise<void> | undefined;
  /** The timeline of the last pass, and whether it has a backup. */
  private base: { readonly timeline: string; readonly exists: boolean } | undefined;
  private failedAt = -Infinity;
  private readonly stopping = new AbortController();

  constructor(
    private readonly records: PlatformRecords,
    /** Without a store, changes are discarded. */
    private readonly store: JournalStore | undefined,
  ) {}

  /** Records every change that was committed before this call. Concurrent callers share one pass. */
  flush(): Promise<void> {
    if (this.queued === undefined) {
      this.queued = this.running.then(() => {
        this.queued = undefined;
        return this.pass();
      });
      this.running = this.queued.catch(() => (this.failedAt = performance.now()));
    }
    return this.queued;
  }

  /** Like `flush`, but waits only briefly. @returns whether the changes are recorded. */
  async tryFlush(): Promise<boolean> {
    return (
      performance.now() - this.failedAt >= RETRY_MS &&
      within(WAIT_MS, this.flush()).then(
        () => true,
        () => false,
      )
    );
  }

  /** Records the last changes if the store allows it. */
  async stop(): Promise<void> {
    await this.tryFlush();
    this.stopping.abort();
  }

  private async pass(): Promise<void> {
    // The first pass always runs, so that an idle installation also has a base backup and a marker.
    if (this.base !== undefined && (await this.records.backlogSeconds()) === undefined) {
      return;
    }
    try {
      await this.write(0);
    } catch (error) {
      if (!(error instanceof DomainError && error.code === 'JOURNAL_AHEAD')) {
        throw error;
      }
      await this.write((await this.store?.check.compare()) ?? 0);
    }
  }

  private async write(compared: number): Promise<void> {
    const { records, store } = this;
    const { signal } = this.stopping;
    const { timeline } = await records.summarize();
    if (this.base?.timeline !== timeline || !this.base.exists) {
      this.base = { timeline, exists: (await store?.backups.ensureBase(signal)) ?? false };
    }
    const journal = this.base.exists ? store?.journal : undefined;
    await records.takeChanges(async (changes) => journal?.append(changes, signal, compared));
  }
}
