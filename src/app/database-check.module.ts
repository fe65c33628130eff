/** Holds the worker's periodic jobs while the database may be older than its journal, and reports that as metrics. */
import { Module, type OnModuleInit } from '@nestjs/common';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { PeriodicJobs, type JobName } from '../infrastructure/bullmq/periodic-jobs';
import { PgJournalChecks } from '../infrastructure/prisma/platform-backups/pg-journal-checks';
import { Config } from '../platform/config/config';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { provide } from '../platform/provide';
import { DatabaseCheck } from '../reconcile/backup/database-check';
import { JournalChecks } from '../reconcile/ports/journal-checks';
import { ReconcileLog } from '../reconcile/runtime/reconcile-metrics';
import { makePlatformArchive } from './backup-parts';
import { JobsModule } from './jobs.module';

/** These jobs only observe, or save tenants' data. A loss holds all others. */
const GOES_ON: readonly JobName[] = [
  'sweep',
  'clockRepair',
  'backups',
  'backupInspection',
  'auditDelivery',
  'usage',
];
/** These delete from the store, so they also wait while the check waits for it. */
const PRUNES: readonly JobName[] = ['backupCleanup', 'platformBackups'];

const providers = [
  provide(JournalChecks, [SystemPrisma], (prisma) => new PgJournalChecks(prisma)),
  provide(
    DatabaseCheck,
    [JournalChecks, Config, ReconcileLog],
    (database, { values }, log) =>
      new DatabaseCheck({ database, archive: makePlatformArchive(values), now: () => new Date(), log }),
  ),
];

@Module({ imports: [JobsModule], providers, exports: [DatabaseCheck] })
export class DatabaseCheckModule implements OnModuleInit {
  constructor(
    private readonly check: DatabaseCheck,
    private readonly database: JournalChecks,
    private readonly jobs: PeriodicJobs,
    private readonly lifecycle: Lifecycle,
    private readonly metrics: Metrics,
  ) {}

  onModuleInit(): void {
    const { check, database, metrics } = this;
    this.jobs.guard((name) => this.mayRun(name));
    let first = Promise.resolve();
    this.lifecycle.register({
      name: 'database check',
      stage: 'relay',
      // Agents wait for this check. If it fails, the next job or step repeats it.
      start: async () => {
        first = check.settled().catch(() => undefined);
      },
      stop: () => first,
    });
    metrics.readGauges(
      'database_outdated',
      '1 if the database has lost changes that its journal has, and no operator has recovered it.',
      [],
      async () => [{ labels: {}, value: (await database.standing()).loss === undefined ? 0 : 1 }],
    );
    metrics.readGauges(
      'database_unchecked',
      '1 if the database has restarted or failed over, and could not be compared with its journal.',
      [],
      async () => {
        const { awaitsCheck, failingSince } = await database.standing();
        return [{ labels: {}, value: awaitsCheck || failingSince !== undefined ? 1 : 0 }];
      },
    );
  }

  private async mayRun(name: JobName): Promise<boolean> {
    if (GOES_ON.includes(name)) {
      return true;
    }
    // The journal also records the revocations that are made during the hold.
    if (name === 'journal') {
      return !(await this.check.retry()).awaitsCheck;
    }
    const { awaitsCheck, failingSince, loss } = await this.check.standing();
    return !awaitsCheck && loss === undefined && (failingSince === undefined || !PRUNES.includes(name));
  }
}
