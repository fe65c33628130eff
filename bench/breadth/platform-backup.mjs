// The CPU of an hourly platform backup, against one that holds the whole audit log itself.
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { ratio, seconds } from '../fleet/figures.mjs';
import { cpuMs } from '../fleet/usage.mjs';
import { progress, report } from '../measure.mjs';

const require = createRequire(import.meta.url);
const { SystemPrisma } = require('../../dist/database/prisma/prisma-clients.js');
const { DirectoryBackupStore } = require('../../dist/infrastructure/backup/directory-backup-store.js');
const {
  PgPlatformRecords,
} = require('../../dist/infrastructure/prisma/platform-backups/export-platform-records.js');
const { WrappingKey } = require('../../dist/infrastructure/secrets/envelope.js');
const { newId } = require('../../dist/platform/ids.js');
const { PlatformArchive } = require('../../dist/reconcile/backup/platform-archive.js');
const { backUpPlatform } = require('../../dist/reconcile/backup/platform-backups.js');

export async function timePlatformBackup({ env, postgres }) {
  progress('Timing platform backups');
  const url = env.DATABASE_SYSTEM_URL;
  const prisma = new SystemPrisma({ url, poolSize: 1 });
  const archive = new PlatformArchive(new DirectoryBackupStore(env.BACKUP_DIR), [
    new WrappingKey(randomBytes(32)),
  ]);
  const parts = { records: new PgPlatformRecords(url, prisma), archive, newId };
  const spent = () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000 + cpuMs(postgres.pid);
  };
  const cpuOf = async (options) => {
    const start = spent();
    await backUpPlatform(parts, options);
    return spent() - start;
  };
  try {
    const whole = await cpuOf({ audit: { store: async () => [] } });
    const first = await cpuOf({ sampledAt: new Date() });
    const hourly = await cpuOf({ sampledAt: new Date() });
    const against = (cpu) => `${ratio(cpu, whole)} of one without ranges`;
    return [
      report('CPU of the first platform backup', seconds(first), against(first)),
      report('CPU of an hourly platform backup', seconds(hourly), `${against(hourly)}; target <= 0.5x`),
    ];
  } finally {
    await prisma.$disconnect();
  }
}
