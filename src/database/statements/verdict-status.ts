import { NOT_PROBED, STALE } from '../../domain/planner/model/verdict';
import { Prisma } from '../../generated/prisma/client';

/** The verdict to show for a row of `clusters`. That of a cluster that is being created or deleted claims no health. */
export const currentVerdict = (row = 'clusters'): Prisma.Sql =>
  Prisma.raw(`CASE WHEN ${row}.verdict ->> 'reason' NOT IN ('Creating', 'Deleting') AND verdict_is_stale(${row}.id)
    THEN '${JSON.stringify(STALE).replaceAll("'", "''")}'::jsonb ELSE ${row}.verdict END`);

/** The status in a column `verdict` from `currentVerdict`, which is null until a cluster's first reconcile. */
export const VERDICT_STATUS = Prisma.raw(`coalesce(verdict ->> 'status', '${NOT_PROBED.status}')`);

/** A cluster without a verdict is new, which is no incident. */
export const IS_PLANNED = Prisma.raw(`(verdict IS NULL OR verdict ->> 'planned' IS NOT NULL)`);
