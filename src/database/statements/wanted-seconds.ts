import {
  DEFAULT_BACKUP_SECONDS,
  ONE_MACHINE_SIZES,
  SHORTEST_BACKUP_SECONDS,
} from '../../domain/clusters/backup-interval';
import { Prisma } from '../../generated/prisma/client';

/** `wantedBackupSeconds` of the cluster `c`. jsonb_to_record decompresses a large spec only once. */
export const WANTED_SECONDS = Prisma.sql`
  SELECT CASE WHEN named <> ${DEFAULT_BACKUP_SECONDS} OR "explicitBackupInterval"
                   OR "controlPlane" #>> '{source,kind}' IS DISTINCT FROM 'managed'
              THEN named
              WHEN c.backup -> 'newest' IS NULL
                   OR coalesce("controlPlane" #>> '{source,tier,machines}' = '1',
                               "controlPlane" #>> '{source,size}' = ANY (${ONE_MACHINE_SIZES}::text[]))
              THEN ${SHORTEST_BACKUP_SECONDS}
              ELSE coalesce((c.backup ->> 'defaultIntervalSeconds')::int, named) END AS wanted
  FROM jsonb_to_record(c.spec) AS spec (features jsonb, "controlPlane" jsonb, "explicitBackupInterval" boolean),
       LATERAL (SELECT (features ->> 'backupIntervalSeconds')::int AS named) n`;
