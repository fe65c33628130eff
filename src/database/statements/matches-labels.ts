import type { LabelRequirement, LabelSelector } from '../../domain/shared/label-selector';
import { Prisma } from '../../generated/prisma/client';

const { sql } = Prisma;

function meets({ key, values, isNegated }: LabelRequirement): Prisma.Sql {
  const test = values === undefined ? sql`IS NOT NULL` : sql`= ANY (${values}::text[])`;
  return sql`coalesce((own.labels ->> ${key}::text) ${test}, false) <> ${isNegated}::boolean`;
}

/** An SQL condition on a JSON object of labels, which may be null. `OFFSET 0` makes PostgreSQL compute it only once. */
export const matchesLabels = (labels: Prisma.Sql, selector: LabelSelector | undefined): Prisma.Sql =>
  selector === undefined
    ? sql`true`
    : sql`(SELECT ${Prisma.join(selector.map(meets), ' AND ')} FROM (SELECT ${labels} AS labels OFFSET 0) own)`;
