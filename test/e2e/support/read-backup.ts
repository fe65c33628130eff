/** Reads backups from the platform's store for etcd's own tools. */
import { execFile } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { secretKeys } from '../../../src/app/secret-keys';
import { DirectoryBackupStore } from '../../../src/infrastructure/backup/directory-backup-store';
import { SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import { PrismaSecretRepository } from '../../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { BackupArchive, type BackupName } from '../../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../../src/reconcile/backup/backup-keys';
import type { Installation } from './installation';

const run = promisify(execFile);

export interface SnapshotStatus {
  readonly revision: number;
  /** The number of keys, including earlier revisions and etcd's internal keys. */
  readonly totalKey: number;
}

/** Runs `etcdutl snapshot status` on a backup, or `etcdctl` before etcd 3.6. */
export async function statusOfBackup(
  installation: Installation,
  backup: BackupName,
): Promise<SnapshotStatus> {
  const file = join(installation.dir, 'snapshot.db');
  const prisma = new SystemPrisma({ url: installation.databaseUrl, poolSize: 1 });
  try {
    const { current } = secretKeys({
      SECRETS_KEY: installation.secrets.secretsKey,
      SECRETS_KEY_SECOND: undefined,
    });
    const key = await new BackupKeys(new PrismaSecretRepository(prisma, current)).load(backup.clusterId);
    const archive = new BackupArchive(new DirectoryBackupStore(join(installation.dir, 'backups')));
    await pipeline(archive.read(backup, key), createWriteStream(file, { mode: 0o600 }));
    const args = ['snapshot', 'status', file, '-w', 'json'];
    const { stdout } = await run('etcdutl', args).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        throw error;
      }
      return run('etcdctl', args, { env: { ...process.env, ETCDCTL_API: '3' } });
    });
    return JSON.parse(stdout) as SnapshotStatus;
  } finally {
    await prisma.$disconnect();
    await rm(file, { force: true });
  }
}
