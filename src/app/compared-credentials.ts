/** Lets the roles that authenticate users compare the database with its journal, also without a worker or on a standby. */
import { refusalForLoss, type DatabaseLoss } from '../domain/backups/database-loss';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { PgJournalChecks } from '../infrastructure/prisma/platform-backups/pg-journal-checks';
import { UncheckedCredentials } from '../modules/access/unchecked-credentials';
import { Config } from '../platform/config/config';
import { provide } from '../platform/provide';
import { within } from '../platform/within';
import { findLoss } from '../reconcile/backup/find-loss';
import type { PlatformArchive } from '../reconcile/backup/platform-archive';
import type { JournalChecks } from '../reconcile/ports/journal-checks';
import { makePlatformArchive } from './backup-parts';

/** How long requests wait for a store that does not answer. */
const STORE_LIMIT_MS = 5_000;

class ComparedCredentials extends UncheckedCredentials {
  private last:
    | { readonly incarnation: string; readonly loss: Promise<DatabaseLoss | undefined> }
    | undefined;

  constructor(
    private readonly database: JournalChecks,
    private readonly archive: PlatformArchive | undefined,
  ) {
    super();
  }

  async confirm(incarnation: string): Promise<void> {
    if (this.last?.incarnation !== incarnation) {
      this.last = { incarnation, loss: this.compare() };
    }
    try {
      const loss = await this.last.loss;
      if (loss !== undefined) {
        throw refusalForLoss(loss);
      }
    } catch (error) {
      // A standby may catch up, so the next request compares again.
      this.last = undefined;
      throw error;
    }
  }

  /** An unreachable store refuses no request. The workers report it, and check when it returns. */
  private async compare(): Promise<DatabaseLoss | undefined> {
    const { database, archive } = this;
    if (archive === undefined) {
      return undefined;
    }
    const comparison = findLoss({ database, archive, now: () => new Date() }, await database.position());
    return (await within(STORE_LIMIT_MS, comparison).catch(() => undefined))?.loss;
  }
}

export const UNCHECKED_CREDENTIALS = provide(
  UncheckedCredentials,
  [SystemPrisma, Config],
  (prisma, { values }) => new ComparedCredentials(new PgJournalChecks(prisma), makePlatformArchive(values)),
);
