/** The `doctor` check that the database has every change that its journal has. It changes nothing. */
import { describeLoss, RECOVERY_ADVICE } from '../../domain/backups/database-loss';
import { formatTime } from '../../domain/shared/format-time';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { PgJournalChecks } from '../../infrastructure/prisma/platform-backups/pg-journal-checks';
import { ConfigError, type ConfigValues } from '../../platform/config/config';
import { findLoss } from '../../reconcile/backup/find-loss';
import { makePlatformArchive } from '../backup-parts';

export async function checkJournal(values: ConfigValues): Promise<void> {
  const prisma = new SystemPrisma({ url: values.DATABASE_SYSTEM_URL, poolSize: 1 });
  try {
    const database = new PgJournalChecks(prisma);
    const archive = makePlatformArchive(values);
    const { loss: known, failingSince } = await database.standing();
    const position = await database.position();
    // No worker may have checked yet. The check `backups` reports a store that cannot be read.
    const found =
      archive &&
      (await findLoss({ database, archive, now: () => new Date() }, position).catch(() => undefined));
    const loss = known ?? found?.loss;
    if (loss !== undefined) {
      throw new ConfigError(
        `${describeLoss(loss)}, as after a failover or a restore from its own backup.\n      Workers hold all clusters. ${RECOVERY_ADVICE}`,
      );
    }
    if (failingSince !== undefined) {
      throw new ConfigError(
        `Since ${formatTime(failingSince)}, workers have not been able to read the journal, so they would not notice a database that has lost changes. Make the backup store reachable for them.`,
      );
    }
  } finally {
    await prisma.$disconnect();
  }
}
