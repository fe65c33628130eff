/** The worker's backup jobs. Without a backup store, the providers that need one are undefined. */
import os from 'node:os';
import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { removeAbandonedDrills } from '../infrastructure/backup/drill-directory';
import { EtcdRestoreDrill } from '../infrastructure/backup/etcd-restore-drill';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { BACKUP_CHANNEL } from '../database/statements/write-restore';
import { PgNotifications } from '../infrastructure/prisma/pg-notifications';
import { PgPlatformRecords } from '../infrastructure/prisma/platform-backups/export-platform-records';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { ExclusiveRuns } from '../infrastructure/prisma/reconcile/exclusive-runs';
import { Config, sessionUrls } from '../platform/config/config';
import { newId } from '../platform/ids';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { provide, tokenOf } from '../platform/provide';
import { BackupInspector } from '../reconcile/backup/backup-inspector';
import { BackupWorker } from '../reconcile/backup/backup-worker';
import { DatabaseCheck } from '../reconcile/backup/database-check';
import { JournalArchive } from '../reconcile/backup/journal-archive';
import { JournalWriter } from '../reconcile/backup/journal-writer';
import { PlatformBackupWorker } from '../reconcile/backup/platform-backups';
import type { BackupTools } from '../reconcile/backup/take-backup';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { PlatformRecords } from '../reconcile/ports/platform-records';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { ReconcileLog } from '../reconcile/runtime/reconcile-metrics';
import { makeBackups, makePlatformArchive } from './backup-parts';
import { DatabaseCheckModule } from './database-check.module';
import { JobsModule } from './jobs.module';

export const BACKUP_TOOLS = tokenOf<BackupTools | undefined>('backup tools');

const providers = [
  provide(BACKUP_TOOLS, [Config, SystemPrisma, ClusterSecrets, SecretRepository], makeBackups),
  { provide: BackupWorker, inject: [BACKUP_TOOLS, ReconcileLog, Metrics], useFactory: makeWorker },
  {
    provide: BackupInspector,
    inject: [BACKUP_TOOLS, ReconcileLog, Metrics, Config],
    useFactory: makeInspector,
  },
  provide(
    PlatformRecords,
    [Config, SystemPrisma],
    ({ values }, prisma) => new PgPlatformRecords(sessionUrls(values).system, prisma),
  ),
  {
    provide: PlatformBackupWorker,
    inject: [Config, PlatformRecords, DatabaseCheck, ReconcileLog],
    useFactory: makePlatformWorker,
  },
  provide(JournalWriter, [Config, PlatformRecords, PlatformBackupWorker, DatabaseCheck], makeJournalWriter),
  provide(
    PgNotifications,
    [Config],
    ({ values }) => new PgNotifications(sessionUrls(values).system, BACKUP_CHANNEL),
  ),
];

@Module({ imports: [JobsModule, DatabaseCheckModule], providers, exports: [BACKUP_TOOLS, JournalWriter] })
export class BackupWorkerModule implements OnModuleInit {
  constructor(
    private readonly lifecycle: Lifecycle,
    private readonly jobs: PeriodicJobs,
    private readonly exclusive: ExclusiveRuns,
    private readonly requests: PgNotifications,
    private readonly metrics: Metrics,
    private readonly log: ReconcileLog,
    private readonly records: PlatformRecords,
    private readonly journal: JournalWriter,
    @Inject(BackupWorker) private readonly worker: BackupWorker | undefined,
    @Inject(BackupInspector) private readonly inspector: BackupInspector | undefined,
    @Inject(PlatformBackupWorker) private readonly platform: PlatformBackupWorker | undefined,
  ) {}

  onModuleInit(): void {
    const { jobs, requests, worker, inspector, platform } = this;
    this.registerJournal();
    if (worker === undefined || inspector === undefined || platform === undefined) {
      return this.log.warn({}, 'etcd backups are disabled: set BACKUP_DIR or BACKUP_BUCKET');
    }
    jobs.register('backups', () => worker.poll());
    jobs.register('backupCleanup', (signal) => worker.deleteExpired(signal));
    jobs.register('backupInspection', (signal) => inspector.poll(signal));
    jobs.register('platformBackups', (signal) =>
      this.exclusive.run('platform-backups', () => platform.poll(signal)),
    );
    requests.subscribe('', () => void jobs.run('backups'));
    this.metrics.readGauge(
      'platform_backup_age_seconds',
      'Age of the newest platform database backup; -1 if none is known.',
      () => platform.ageSeconds(),
    );
    this.lifecycle.register({
      name: 'backups',
      stage: 'workers',
      start: () => requests.start(),
      stop: () => worker.stop().finally(() => requests.stop()),
    });
  }

  /** The job also runs without a store, to empty the journal's outbox. */
  private registerJournal(): void {
    const { journal, records } = this;
    this.jobs.register('journal', () => journal.flush());
    this.metrics.readGauges(
      'journal_backlog_age_seconds',
      'Age of the oldest database change that is not in the backup store yet.',
      [],
      async () => [{ labels: {}, value: (await records.backlogSeconds()) ?? 0 }],
    );
    this.lifecycle.register({ name: 'journal', stage: 'workers', stop: () => journal.stop() });
  }
}

function makeWorker(
  tools: BackupTools | undefined,
  log: ReconcileLog,
  metrics: Metrics,
): BackupWorker | undefined {
  if (tools === undefined) {
    return undefined;
  }
  const taken = metrics.counter('backups_total', 'etcd backups by outcome.', ['outcome']);
  const seconds = metrics.histogram('backup_duration_seconds', 'Duration of an etcd backup.');
  return new BackupWorker({
    ...tools,
    log,
    ended: (outcome, duration) => {
      taken.inc({ outcome });
      seconds.observe(duration);
    },
  });
}

function makeInspector(
  tools: BackupTools | undefined,
  log: ReconcileLog,
  metrics: Metrics,
  { values }: Config,
): BackupInspector | undefined {
  if (tools === undefined) {
    return undefined;
  }
  const seen = metrics.counter('backup_inspections_total', 'Integrity checks of stored etcd backups.', [
    'outcome',
  ]);
  void removeAbandonedDrills(os.tmpdir());
  const drill = values.BACKUP_DRILLS ? EtcdRestoreDrill.find() : undefined;
  if (drill === undefined) {
    log.info({}, 'restore drills are disabled: they need BACKUP_DRILLS, and etcd and etcdutl on the PATH');
  }
  return new BackupInspector({
    ...tools,
    log,
    ...(drill && { drill }),
    ended: (outcome) => seen.inc({ outcome }),
  });
}

function makePlatformWorker(
  { values }: Config,
  records: PlatformRecords,
  check: DatabaseCheck,
  log: ReconcileLog,
): PlatformBackupWorker | undefined {
  const archive = makePlatformArchive(values);
  return archive && new PlatformBackupWorker({ records, archive, check, now: () => new Date(), newId, log });
}

function makeJournalWriter(
  { values }: Config,
  records: PlatformRecords,
  backups: PlatformBackupWorker | undefined,
  check: DatabaseCheck,
): JournalWriter {
  const archive = makePlatformArchive(values);
  return new JournalWriter(
    records,
    archive && backups && { backups, check, journal: new JournalArchive(archive) },
  );
}
