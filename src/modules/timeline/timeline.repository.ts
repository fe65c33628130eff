import { Injectable } from '@nestjs/common';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { Prisma } from '../../generated/prisma/client';
import { eventForOperators, OPERATOR_EVENTS, OPERATOR_OPERATIONS } from '../events/operator-events';

export const TIMELINE_KINDS = ['event', 'operation'] as const;

/** A cluster event, or the start or end of an operation. */
export interface TimelineRow {
  readonly kind: (typeof TIMELINE_KINDS)[number];
  readonly id: string;
  readonly at: Date;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  /** How often the event has occurred since `firstAt`. */
  readonly count: number;
  readonly firstAt: Date;
}

/** A timeline row with its paging cursor, which keeps the microseconds that a Date drops. */
type Stored = TimelineRow & { readonly cursor: string; readonly key: string };

interface FoundCluster {
  readonly id: string;
  /** Null for a deleted cluster. */
  readonly managed: boolean | null;
}

@Injectable()
export class TimelineRepository {
  /** Finds a cluster by name, including the last deleted one. */
  async findCluster(tx: TenantTx, name: string): Promise<FoundCluster | undefined> {
    const [row] = await clientOf(tx).$queryRaw<FoundCluster[]>`
      (SELECT id, managed FROM clusters WHERE name = ${name})
      UNION ALL
      (SELECT cluster_id, NULL FROM operations WHERE cluster_name = ${name} AND cluster_id IS NOT NULL
       ORDER BY created_at DESC LIMIT 1)
      LIMIT 1`;
    return row;
  }

  /**
   * Lists a cluster's timeline, newest first. It reads both tables in one statement, because
   * two paged lists cannot be merged efficiently.
   */
  async list(
    tx: TenantTx,
    clusterId: string,
    { size, after }: PageRequest,
    reader: 'tenant' | 'operator',
  ): Promise<Page<TimelineRow>> {
    const isAll = reader === 'tenant';
    const events = isAll ? Prisma.sql`true` : Prisma.sql`reason = ANY(${OPERATOR_EVENTS}::text[])`;
    const operations = isAll ? Prisma.sql`true` : Prisma.sql`kind = ANY(${OPERATOR_OPERATIONS}::text[])`;
    // An operation's last message can name the tenant's manifests, health checks and users.
    const outcome = isAll
      ? Prisma.sql`coalesce(error ->> 'message', message)`
      : Prisma.sql`coalesce(error ->> 'code', lower(state))`;
    const [at = 'infinity', key = ''] = after ?? [];
    const rows = await clientOf(tx).$queryRaw<Stored[]>`
      SELECT *, to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS cursor
      FROM (
        SELECT 'event' AS kind, id, last_at AS at, type, reason, message, count, first_at AS "firstAt", id::text AS key
        FROM events WHERE cluster_id = ${clusterId}::uuid AND ${events}
        UNION ALL
        SELECT 'operation', id, created_at, 'Normal', replace(initcap(kind), '-', '') || 'Asked',
               'requested by ' || CASE WHEN ${isAll} THEN regexp_replace(requested_by, '^token:', '')
                                       ELSE regexp_replace(requested_by, '^(token|user):.*', 'the tenant') END,
               1, created_at, id || 'a'
        FROM operations WHERE cluster_id = ${clusterId}::uuid AND ${operations}
        UNION ALL
        SELECT 'operation', id, finished_at, CASE state WHEN 'Failed' THEN 'Warning' ELSE 'Normal' END,
               replace(initcap(kind), '-', '') || state, ${outcome}, 1, finished_at, id || 'b'
        FROM operations WHERE cluster_id = ${clusterId}::uuid AND ${operations} AND finished_at IS NOT NULL
      ) AS timeline
      WHERE (at, key) < (${at}::timestamptz, ${key})
      ORDER BY at DESC, key DESC
      LIMIT ${size + 1}`;
    return cutPage(isAll ? rows : rows.map(eventForOperators), size, (row) => [row.cursor, row.key]);
  }
}
