/** The Helm hook's checks that depend on whether the installation is new, which only its database knows. */
import type { Command } from 'commander';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { hasBackupStore } from '../../../platform/config/backup-settings';
import { ConfigError, loadConfig, type ConfigValues } from '../../../platform/config/config';

const NO_STORE =
  "a new installation needs a backup store, because losing the database would lose every cluster's CAs. " +
  "Set BACKUP_BUCKET or BACKUP_DIR, or set BACKUPS to 'off' to run without backups.";

export function declareCheckInstall(program: Command, env: NodeJS.ProcessEnv): void {
  program
    .command('check-install')
    .description('Check, before the database is seeded, that a new installation has a backup store')
    .option('--derived-discovery', 'also fail if clusters exist and none uses built-in discovery')
    .action(async ({ derivedDiscovery }: { readonly derivedDiscovery?: true }) => {
      const { values } = loadConfig(env);
      const prisma = new SystemPrisma({ url: values.DATABASE_SYSTEM_URL, poolSize: 1 });
      try {
        await checkStore(prisma, values);
        if (derivedDiscovery) {
          await checkDiscovery(prisma, values);
        }
      } finally {
        await prisma.$disconnect();
      }
    });
}

async function checkStore(prisma: SystemPrisma, values: ConfigValues): Promise<void> {
  if (hasBackupStore(values) || values.BACKUPS === 'off') {
    return;
  }
  if ((await prisma.tenant.count({ where: { kind: 'platform' } })) === 0) {
    throw new ConfigError(NO_STORE);
  }
}

/** An older installation has no DNS record for the derived URL, so its new clusters would not find their members. */
async function checkDiscovery(prisma: SystemPrisma, values: ConfigValues): Promise<void> {
  const all = await prisma.cluster.count();
  const embedded = await prisma.cluster.count({ where: { embeddedDiscovery: true } });
  if (all > 0 && embedded === 0) {
    throw new ConfigError(
      'this installation does not use built-in discovery, which the chart would turn on. ' +
        `Set settings.EMBEDDED_DISCOVERY_URL to '' to keep it off, or to ${values.EMBEDDED_DISCOVERY_URL} once that name has a DNS record.`,
    );
  }
}
