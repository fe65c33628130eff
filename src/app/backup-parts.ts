/** Builds the backup components, if a backup store is configured. */
import { ArchivedBackupContents } from '../infrastructure/backup/archived-backup-contents';
import { DirectoryBackupStore } from '../infrastructure/backup/directory-backup-store';
import { PlacedBackupStore } from '../infrastructure/backup/placed-backup-store';
import { S3BackupStore } from '../infrastructure/backup/s3-backup-store';
import { TenantBuckets } from '../infrastructure/prisma/backups/tenant-buckets';
import type { SystemPrisma } from '../database/prisma/prisma-clients';
import { PrismaBackupScheduleRepository } from '../infrastructure/prisma/backups/prisma-backup-schedule.repository';
import { GrpcEtcdSnapshots } from '../infrastructure/talos/grpc-etcd-snapshots';
import type { BackupContents } from '../modules/backups/backup-contents';
import { PlatformBackups } from '../modules/installation/installation-state';
import type { BackupStore } from '../reconcile/ports/backup-store';
import type { Config, ConfigValues } from '../platform/config/config';
import { newId } from '../platform/ids';
import { OpenNetworks } from '../platform/network/open-networks';
import { outboundProxy } from '../platform/network/proxy/http-proxy';
import { proxyAgents } from '../platform/network/proxy/tunneling-agents';
import { BackupArchive } from '../reconcile/backup/backup-archive';
import { BackupKeys } from '../reconcile/backup/backup-keys';
import { PlatformArchive } from '../reconcile/backup/platform-archive';
import type { BackupTools } from '../reconcile/backup/take-backup';
import type { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import type { SecretRepository } from '../reconcile/ports/secret.repository';
import { secretKeys } from './secret-keys';

const now = (): Date => new Date();

/** Returns undefined if no backup store is configured. */
export function makeBackups(
  config: Config,
  prisma: SystemPrisma,
  secrets: ClusterSecrets,
  secretStore: SecretRepository,
): BackupTools | undefined {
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

export const makeTenantBuckets = (
  values: ConfigValues,
  prisma: SystemPrisma,
  secrets: SecretRepository,
): TenantBuckets =>
  new TenantBuckets(
    prisma,
    secrets,
    new OpenNetworks(values.TENANT_BUCKET_NETWORKS),
    undefined,
    outboundProxy(values),
  );

function placedStoreOf(values: ConfigValues, buckets: TenantBuckets): BackupStore | undefined {
  const home = storeOf(values);
  return home && new PlacedBackupStore(home, buckets);
}

export function storeOf(values: ConfigValues): BackupStore | undefined {
  const { BACKUP_DIR: dir, BACKUP_BUCKET: bucket } = values;
  if (bucket === undefined) {
    return dir === undefined ? undefined : new DirectoryBackupStore(dir);
  }
  const proxy = outboundProxy(values);
  return new S3BackupStore(
    {
      bucket,
      endpoint: values.BACKUP_BUCKET_ENDPOINT,
      region: values.BACKUP_BUCKET_REGION,
      accessKeyId: values.BACKUP_BUCKET_ACCESS_KEY_ID,
      secretAccessKey: values.BACKUP_BUCKET_SECRET_ACCESS_KEY,
    },
    { hostCredentials: true, ...(proxy && { agents: proxyAgents(proxy, { keepAlive: true }) }) },
  );
}
