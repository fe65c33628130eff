/** Keeps a worker from acting on a database that has gone back in time (docs/adr/0044). */
import { combineLosses, RECOVERY_ADVICE, type DatabaseStanding } from '../../domain/backups/database-loss';
import { SharedReads } from '../../platform/batching';
import { within } from '../../platform/within';
import type { JournalChecks } from '../ports/journal-checks';
import { reasonOf } from '../runtime/reason-of';
import type { ReconcileLog } from '../runtime/reconcile-metrics';
import { findLoss, type Comparison } from './find-loss';
import type { PlatformArchive } from './platform-archive';
import { CREDENTIALS, readChanges, readTimeline, revocationsOf } from './read-timeline';

/** How long repairs wait for a store that does not answer. */
const STORE_LIMIT_MS = 10_000;
const LOSS_MESSAGE = `the database has lost changes that its journal has, as after a failover or a restore from its own backup, so all clusters are on hold. ${RECOVERY_ADVICE}`;

export interface DatabaseCheckParts {
  readonly database: JournalChecks;
  /** Undefined without a backup store. */
  readonly archive: PlatformArchive | undefined;
  readonly now: () => Date;
  readonly log: Pick<ReconcileLog, 'warn' | 'error'>;
}

export class DatabaseCheck {
  /** True at the start and after a lost connection. A snapshot of a running host keeps the database's incarnation. */
  private isSuspect = true;
  /** A former primary that returns has passed its own last check, so only a worker that saw its successor can tell. */
  private checkedIncarnation: string | undefined;
  private checking: Promise<void> | undefined;
  private readonly reads = new SharedReads<DatabaseStanding>();

  constructor(private readonly parts: DatabaseCheckParts) {}

  suspect(): void {
    this.isSuspect = true;
  }

  /** Resolves once this process has checked the database since its last lost connection. */
  async settled(): Promise<void> {
    if (this.isSuspect || this.checking !== undefined) {
      await this.check();
    }
  }

  /** Checks the database first if it may have gone back. */
  async standing(): Promise<DatabaseStanding> {
    await this.settled();
    const standing = await this.read();
    return standing.awaitsCheck ? this.check().then(() => this.read()) : standing;
  }

  /** Like `standing`, but also repeats a check that waits for the store. */
  async retry(): Promise<DatabaseStanding> {
    const standing = await this.standing();
    if (standing.failingSince === undefined) {
      return standing;
    }
    // Steps do not wait for this attempt, because the store is likely to be unreachable still.
    await this.attempt();
    return this.read();
  }

  /**
   * Compares now, and rejects if the store is unreachable.
   * @returns the newest record whose changes the database has; 0 after a loss, which starts a new timeline.
   */
  async compare(): Promise<number> {
    const { database, archive, now } = this.parts;
    const { incarnation } = await database.standing();
    if (archive === undefined) {
      return 0;
    }
    const comparison = await findLoss({ database, archive, now }, await database.position());
    return this.record(incarnation, archive, comparison);
  }

  /** Compares now. @returns whether the database may be backed up as the newest state, and older states be deleted. */
  async isCurrent(): Promise<boolean> {
    await this.compare();
    return (await this.read()).loss === undefined;
  }

  private async read(): Promise<DatabaseStanding> {
    const standing = await this.reads.run('', () => this.parts.database.standing());
    return standing.incarnation === this.checkedIncarnation ? standing : { ...standing, awaitsCheck: true };
  }

  private check(): Promise<void> {
    this.checking ??= (async (): Promise<void> => {
      this.isSuspect = false;
      try {
        await this.attempt();
      } catch (error) {
        this.isSuspect = true;
        throw error;
      } finally {
        this.checking = undefined;
      }
    })();
    return this.checking;
  }

  private async attempt(): Promise<void> {
    const standing = await this.parts.database.standing();
    await this.compareOrPostpone(standing);
    this.checkedIncarnation = standing.incarnation;
  }

  private async compareOrPostpone({ incarnation, failingSince }: DatabaseStanding): Promise<void> {
    const { database, archive, now, log } = this.parts;
    if (archive === undefined) {
      return database.pass(undefined, 0);
    }
    const position = await database.position();
    let comparison: Comparison;
    try {
      comparison = await within(STORE_LIMIT_MS, findLoss({ database, archive, now }, position));
    } catch (error) {
      await database.postpone(incarnation);
      if (failingSince === undefined) {
        const message =
          'cannot compare the database with its journal; repairs continue until the backup store returns';
        log.warn({ error: reasonOf(error) }, message);
      }
      return;
    }
    await this.record(incarnation, archive, comparison);
  }

  private async record(
    incarnation: string,
    archive: PlatformArchive,
    { timeline, newest, loss, isDuringHold, held }: Comparison,
  ): Promise<number> {
    const { database, log } = this.parts;
    for (const other of held) {
      await database.revoke(revocationsOf(await readChanges(archive, other, CREDENTIALS)));
    }
    if (loss === undefined) {
      await database.pass(incarnation, newest);
      return newest;
    }
    await database.close(timeline);
    const revocations = revocationsOf(await readTimeline(archive, loss.timeline, CREDENTIALS));
    const combined = combineLosses((await database.standing()).loss, loss, isDuringHold);
    if (await database.hold({ incarnation, timeline, loss: combined, revocations })) {
      log.error(loss, LOSS_MESSAGE);
    }
    return 0;
  }
}
