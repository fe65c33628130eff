import { refuseUnlessCurrent, type DatabaseStanding } from '../../domain/backups/database-loss';
import type { SystemPrisma } from '../prisma/prisma-clients';
import { refusalOf } from '../prisma/prisma-errors';

interface Row {
  readonly incarnation: string;
  readonly awaitsCheck: boolean;
  readonly failingSince: Date | null;
  readonly loss: { readonly timeline: string; readonly since: string; readonly until: string } | null;
}

export async function readDatabaseStanding(prisma: SystemPrisma): Promise<DatabaseStanding> {
  const [{ loss, failingSince, ...row }] = await prisma.$queryRaw<[Row]>`
    SELECT database_incarnation() AS incarnation, u.incarnation IS NOT NULL AS "awaitsCheck",
           failing_since AS "failingSince", loss
    FROM journal_check, unchecked_database u`.catch((error: unknown) => {
    throw refusalOf(error);
  });
  return {
    ...row,
    failingSince: failingSince ?? undefined,
    loss: loss === null ? undefined : { ...loss, since: new Date(loss.since), until: new Date(loss.until) },
  };
}

/** Rejects while the database may be older than the machines. */
export async function requireCurrentDatabase(prisma: SystemPrisma): Promise<void> {
  const refusal = refuseUnlessCurrent(await readDatabaseStanding(prisma));
  if (refusal !== undefined) {
    throw refusal;
  }
}
