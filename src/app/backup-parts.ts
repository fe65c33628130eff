/** Builds a worker's backup components, if a backup store is configured. */
import os from 'node:os';
import { ArchivedBackupContents } from '../infrastructure/backup/archived-backup-contents';
import { DirectoryBackupStore } from '../infrastructure/backup/directory-backup-store';
import { removeAbandonedDrills } from '../infrastructure/backup/drill-directory';
import { EtcdRestoreDrill } from '../infrastructure/backup/etcd-restore-drill';
import { PlacedBackupStore } from '../infrastructure/backup/placed-backup-store';
import { S3BackupStore } from '../infrastructure/backup/s3-backup-store';
import { TenantBuckets } from '../infrastructure/backup/tenant-buckets';
import { PgPlatformRecords } from '../infrastructure/prisma/platform-backups/export-platform-records';
import type { SystemPrisma } from '../infrastructure/prisma/prisma-clients';
import { PrismaBackupScheduleRepository } from '../infrastructure/prisma/backups/prisma-backup-schedule.repository';
import { GrpcEtcdSnapshots } from '../infrastructure/talos/grpc-etcd-snapshots';
import type { BackupContents } from '../modules/backups/backup-contents';
import { PlatformBackups } from '../modules/installation/installation-state';
import type { BackupStore } from '../reconcile/ports/backup-store';
import { type Config, type ConfigValues, sessionUrls } from '../platform/config/config';
import { newId } from '../platform/ids';
import type { Part } from '../platform/lifecycle/lifecycle';
import { OpenNetworks } from '../platform/network/open-networks';
import type { JsonLogger } from '../platform/logging/json-logger';
import type { Metrics } from '../platform/metrics/metrics';
import { BackupArchive } from '../reconcile/backup/backup-archive';
import { BackupInspector } from '../reconcile/backup/backup-inspector';
import { BackupKeys } from '../reconcile/backup/backup-keys';
import { BackupWorker } from '../reconcile/backup/backup-worker';
import { PlatformArchive } from '../reconcile/backup/platform-archive';
import { PlatformBackupWorker } from '../reconcile/backup/platform-backups';
import type { BackupOutcome, BackupTools } from '../reconcile/backup/take-backup';
import type { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import type { SecretRepository } from '../reconcile/ports/secret.repository';
import { secretKeys } from './secret-keys';

export interface BackupSurroundings {
  readonly config: Config;
  readonly prisma: SystemPrisma;
  readonly secrets: ClusterSecrets;
  readonly secretStore: SecretRepository;
}

const now = (): Date => new Date();

/** Returns undefined if no backup store is configured. */
export function makeBackups({
  config,
  prisma,
  secrets,
  secretStore,
}: BackupSurroundings): BackupTools | undefined {
  const store = placedStoreOf(config.values, makeTenantBuckets(config.values, prisma, secretStore));
  return store === undefined
    ? undefined
    : {
        repository: new PrismaBackupScheduleRepository(prisma),
        archive: new BackupArchive(store),
        keys: new BackupKeys(secretStore),
        secrets,
        snapshots: new GrpcEtcdSnapshots(now),
        now,
        newId,
      };
}

/** Builds the backup reader for processes that only serve downloads. */
export function makeBackupContents(
  values: ConfigValues,
  buckets: TenantBuckets,
  secretStore: SecretRepository,
): BackupContents {
  const store = placedStoreOf(values, buckets);
  return new ArchivedBackupContents(store && new BackupArchive(store), new BackupKeys(secretStore));
}

/** Returns undefined if no backup store is configured. */
export function makePlatformArchive(values: ConfigValues): PlatformArchive | undefined {
  const store = storeOf(values);
  const { current, second } = secretKeys(values);
  return store && new PlatformArchive(store, second === undefined ? [current] : [current, second]);
}

export class ArchivedPlatformBackups extends PlatformBackups {
  constructor(private readonly archive: PlatformArchive | undefined) {
    super();
  }

  async times(): Promise<readonly Date[] | undefined> {
    return (await this.archive?.list())?.map(({ takenAt }) => takenAt);
  }
}

export function platformBackupPart(
  { values }: Config,
  archive: PlatformArchive,
  log: JsonLogger,
  metrics: Metrics,
): Part {
  let newest: Date | undefined;
  metrics.readGauge(
    'platform_backup_age_seconds',
    'Age of the newest platform database backup; -1 if none is known.',
    () => (newest === undefined ? -1 : (Date.now() - newest.getTime()) / 1000),
  );
  const worker = new PlatformBackupWorker({
    records: new PgPlatformRecords(sessionUrls(values).system),
    ...{ archive, log, now, newId },
    jitter: Math.random,
    seen: (takenAt) => (newest = takenAt),
  });
  return {
    name: 'platform backups',
    stage: 'workers',
    start: async () => worker.start(),
    stop: () => worker.stop(),
  };
}

export const makeTenantBuckets = (
  { TENANT_BUCKET_NETWORKS: networks }: ConfigValues,
  prisma: SystemPrisma,
  secrets: SecretRepository,
): TenantBuckets => new TenantBuckets(prisma, secrets, new OpenNetworks(networks));

function placedStoreOf(values: ConfigValues, buckets: TenantBuckets): BackupStore | undefined {
  const home = storeOf(values);
  return home && new PlacedBackupStore(home, buckets);
}

export function storeOf(values: ConfigValues): BackupStore | undefined {
  const { BACKUP_DIR: dir, BACKUP_BUCKET: bucket } = values;
  if (bucket === undefined) {
    return dir === undefined ? undefined : new DirectoryBackupStore(dir);
  }
  return new S3BackupStore(
    {
      bucket,
      endpoint: values.BACKUP_BUCKET_ENDPOINT,
      region: values.BACKUP_BUCKET_REGION,
      accessKeyId: values.BACKUP_BUCKET_ACCESS_KEY_ID,
      secretAccessKey: values.BACKUP_BUCKET_SECRET_ACCESS_KEY,
    },
    { hostCredentials: true },
  );
}

export function backupPart(tools: BackupTools, drills: boolean, log: JsonLogger, metrics: Metrics): Part {
  const taken = metrics.counter('backups_total', 'etcd backups by outcome.', ['outcome']);
  const seconds = metrics.histogram('backup_duration_seconds', 'Duration of an etcd backup.');
  const ended = (outcome: BackupOutcome, duration: number): void => {
    taken.inc({ outcome });
    seconds.observe(duration);
  };
  const worker = new BackupWorker({ ...tools, log, ended });
  const seen = metrics.counter('backup_inspections_total', 'Integrity checks of stored etcd backups.', [
    'outcome',
  ]);
  void removeAbandonedDrills(os.tmpdir());
  const drill = drills ? EtcdRestoreDrill.find() : undefined;
  if (drill === undefined) {
    log.info({}, 'restore drills are disabled: they need BACKUP_DRILLS, and etcd and etcdutl on the PATH');
  }
  const inspector = new BackupInspector({
    ...{ ...tools, log },
    ...(drill && { drill }),
    ended: (outcome) => seen.inc({ outcome }),
  });
  return {
    name: 'backups',
    stage: 'workers',
    start: async () => {
      worker.start();
      inspector.start();
    },
    stop: async () => {
      await Promise.all([worker.stop(), inspector.stop()]);
    },
  };
}
