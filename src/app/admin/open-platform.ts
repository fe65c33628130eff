/** The dependencies of admin commands, opened for one command. */
import { PgPlatformRecords } from '../../infrastructure/prisma/platform-backups/export-platform-records';
import { ADMIN_SESSION } from '../../infrastructure/prisma/platform-backups/import-platform-records';
import { PgJournalChecks } from '../../infrastructure/prisma/platform-backups/pg-journal-checks';
import { AppPrisma, SystemPrisma } from '../../database/prisma/prisma-clients';
import { PrismaAuditLog } from '../../database/prisma/prisma-audit-log';
import { PrismaOutbox } from '../../database/prisma/prisma-outbox';
import { PrismaRecoveredClusters } from '../../infrastructure/prisma/platform-backups/prisma-recovered-clusters';
import { PrismaTenantUnitOfWork } from '../../database/prisma/prisma-tenant-unit-of-work';
import { PrismaSecretRepository } from '../../infrastructure/prisma/secrets/prisma-secret.repository';
import { StoredClusterSecrets } from '../../infrastructure/secrets/stored-cluster-secrets';
import { ClientIdentities } from '../../infrastructure/talos/connection/client-identities';
import { GrpcTalosMachines } from '../../infrastructure/talos/grpc-talos-machines';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { TenantRepository } from '../../modules/access/tenant.repository';
import { PLATFORM_TENANT } from '../../modules/tenancy/bootstrap-installation.command';
import { ConfigError, loadConfig, sessionUrls } from '../../platform/config/config';
import { loadOwnerUrl } from '../../platform/config/owner-login';
import { newId } from '../../platform/ids';
import { DatabaseCheck } from '../../reconcile/backup/database-check';
import type { PlatformRecords } from '../../reconcile/ports/platform-records';
import type { PlatformBackupParts } from '../../reconcile/backup/platform-backups';
import { makePlatformArchive, storeOf } from '../backup-parts';
import { secretKeys } from '../secret-keys';
import type { EtcdBackupTools } from '../../infrastructure/prisma/platform-backups/find-etcd-backups';
import { BackupKeys } from '../../reconcile/backup/backup-keys';
import type { AdoptionTools } from '../../infrastructure/prisma/platform-backups/adopt-machines';
import { useLinkDialer } from '../../platform/network/machine-dialer';

const now = (): Date => new Date();
/** Only new clusters need a service account key, and this tool creates none. */
const serviceAccountKeys = { take: () => Promise.reject(new Error('quorate-admin cannot create clusters')) };
/** The commands print their own report if the database has lost changes, so the check logs nothing. */
const SILENT = { warn: (): void => undefined, error: (): void => undefined };

export interface OpenPlatform {
  /** Throws ConfigError if no backup store is configured. */
  readonly backups: () => PlatformBackupParts & {
    readonly records: PlatformRecords;
    readonly check: DatabaseCheck;
  };
  readonly journalChecks: PgJournalChecks;
  readonly secrets: () => PrismaSecretRepository;
  readonly ownerUrl: () => string;
  readonly recovered: PrismaRecoveredClusters;
  readonly etcdBackups: () => EtcdBackupTools;
  readonly adoption: () => AdoptionTools;
  readonly audit: PrismaAuditLog;
  readonly inPlatformTenant: <T>(work: (tx: TenantTx) => Promise<T>) => Promise<T>;
  readonly close: () => Promise<void>;
}

export function openPlatform(env: NodeJS.ProcessEnv): OpenPlatform {
  const { values } = loadConfig(env);
  useLinkDialer(values);
  const system = new SystemPrisma({
    url: values.DATABASE_SYSTEM_URL,
    poolSize: 1,
    applicationName: ADMIN_SESSION,
  });
  const audit = new PrismaAuditLog(system);
  const app = new AppPrisma({ url: values.DATABASE_URL, poolSize: 1, applicationName: ADMIN_SESSION });
  const talos = new GrpcTalosMachines({ identities: new ClientIdentities(now) });
  const secrets = (): PrismaSecretRepository => {
    const { current, second } = secretKeys(values);
    return new PrismaSecretRepository(system, current, second);
  };
  const journalChecks = new PgJournalChecks(system);
  return {
    backups: () => {
      const archive = makePlatformArchive(values) ?? refuseWithoutStore();
      const records = new PgPlatformRecords(sessionUrls(values).system, system, ADMIN_SESSION);
      const check = new DatabaseCheck({ database: journalChecks, archive, now, log: SILENT });
      return { records, archive, check, now, newId };
    },
    journalChecks,
    secrets,
    ownerUrl: () => loadOwnerUrl(env),
    recovered: new PrismaRecoveredClusters(
      system,
      new PrismaTenantUnitOfWork(app),
      audit,
      new PrismaOutbox(),
    ),
    etcdBackups: () => ({
      system,
      store: storeOf(values) ?? refuseWithoutStore(),
      keys: new BackupKeys(secrets()),
    }),
    adoption: () => ({
      system,
      talos,
      secrets: new StoredClusterSecrets({ store: secrets(), serviceAccountKeys, now }),
    }),
    audit,
    inPlatformTenant: async (work) => {
      const platform = await new TenantRepository(system).find(PLATFORM_TENANT);
      if (platform === undefined) {
        throw new ConfigError('the database is not seeded; run node dist/app/seed.js first');
      }
      return new PrismaTenantUnitOfWork(app).run(platform.id, work);
    },
    close: async () => {
      talos.close();
      await Promise.all([system.$disconnect(), app.$disconnect()]);
    },
  };
}

function refuseWithoutStore(): never {
  throw new ConfigError('set BACKUP_DIR or BACKUP_BUCKET to the value that the workers use');
}
