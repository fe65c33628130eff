import { NOT_PROBED } from '../../domain/planner/model/verdict';
import { Prisma } from '../../generated/prisma/client';

/** The status in a cluster's `verdict` column, which is null until its first reconcile. */
export const VERDICT_STATUS = Prisma.raw(`coalesce(verdict ->> 'status', '${NOT_PROBED.status}')`);

/** A cluster without a verdict is new, which is no incident. */
export const IS_PLANNED = Prisma.raw(`(verdict IS NULL OR verdict ->> 'planned' IS NOT NULL)`);
