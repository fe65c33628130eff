import type { RunningVersions } from '../../domain/versions/running-versions';
import type { VersionFilter, VersionFilters, VersionTerm } from '../../domain/versions/version-filter';
import { Prisma } from '../../generated/prisma/client';

/** `versions` is a JSON array. */
function hasTerm(versions: Prisma.Sql, term: VersionTerm): Prisma.Sql {
  if (term.kind === 'unknown') {
    return Prisma.sql`${versions} = '[]'`;
  }
  const { kind, version } = term;
  // With the dots, a minor version matches its releases, and 1.3 does not match 1.36. A prerelease is before its release.
  const matches =
    kind === 'is'
      ? Prisma.sql`starts_with(one || '.', ${`${version}.`})`
      : Prisma.sql`string_to_array(substring(one FROM '^[0-9.]+'), '.')::int[] < string_to_array(${version}, '.')::int[]
                   OR starts_with(one, ${`${version}-`})`;
  return Prisma.sql`EXISTS (SELECT FROM jsonb_array_elements_text(${versions}) one WHERE ${matches})`;
}

function hasAny(versions: Prisma.Sql, filter: VersionFilter | undefined): Prisma.Sql {
  const terms = filter?.map((term) => hasTerm(versions, term));
  return terms === undefined ? Prisma.sql`true` : Prisma.sql`(${Prisma.join(terms, ' OR ')})`;
}

/** The condition for the filters on versions. `running` is a cluster's `running_versions`, and the others its template's. */
export function runsVersions(
  columns: Readonly<Record<'running' | keyof RunningVersions, Prisma.Sql>>,
  filters: VersionFilters,
): Prisma.Sql {
  const running = (part: keyof RunningVersions): Prisma.Sql =>
    Prisma.sql`coalesce(${columns.running} -> ${part}::text, '[]')`;
  return Prisma.join(
    [
      hasAny(Prisma.sql`jsonb_build_array(${columns.talos})`, filters.talosVersion),
      hasAny(Prisma.sql`jsonb_build_array(${columns.kubernetes})`, filters.kubernetesVersion),
      hasAny(running('talos'), filters.runningTalosVersion),
      hasAny(running('kubernetes'), filters.runningKubernetesVersion),
    ],
    ' AND ',
  );
}
