import { Injectable } from '@nestjs/common';
import type { MonitorState } from '../../domain/monitoring/derive-sample';
import {
  HOURLY_RETENTION_MS,
  METRIC_NAMES,
  RAW_RETENTION_MS,
  type Sample,
} from '../../domain/monitoring/samples';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { requestProbes } from '../../database/statements/request-probes';
import { Prisma } from '../../generated/prisma/client';
import type { RecordedDowntime } from '../../domain/monitoring/recorded-downtime';

export interface CollectedState {
  readonly clusterId: string;
  readonly state: MonitorState;
}

export interface StoredState {
  readonly clusterId: string;
  readonly state: MonitorState | null;
  readonly downtime: RecordedDowntime | null;
}

/** The states of a cluster that has been Ready and is not being deleted. */
export const MONITORED_STATES = ['Ready', 'Upgrading', 'Updating', 'Scaling', 'Degraded'];

/** The collector's storage, across tenants. Each method is one statement, however many clusters it covers. */
@Injectable()
export class CollectionRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /**
   * Claims the clusters that no worker has claimed for the interval that starts at `slot`. @param share each cluster
   * has a fixed position between 0 and 1; only those up to this are due. Claims the clusters that are due for metrics
   * collection. The random last byte of their IDs spreads them over time.
   */
  async claimDue(slot: number, share: number): Promise<string[]> {
    const at = new Date(slot);
    const rows = await this.prisma.$queryRaw<{ id: string }[]>`
      INSERT INTO cluster_monitors AS m (cluster_id, tenant_id, since, claimed_slot)
      SELECT c.id, c.tenant_id, ${at}::timestamptz, ${at}::timestamptz FROM clusters c
      WHERE c.state = ANY (${MONITORED_STATES}) AND get_byte(uuid_send(c.id), 15) <= ${Math.floor(share * 256)}::int
        AND c.tenant_id <> standby_tenant_id()
        AND NOT EXISTS (SELECT FROM cluster_monitors WHERE cluster_id = c.id AND claimed_slot >= ${at})
      ORDER BY c.id
      ON CONFLICT (cluster_id) DO UPDATE SET claimed_slot = excluded.claimed_slot
        WHERE m.claimed_slot < excluded.claimed_slot
      RETURNING cluster_id AS id`;
    return rows.map(({ id }) => id);
  }

  readStates(clusterIds: readonly string[]): Promise<StoredState[]> {
    return this.prisma.$queryRaw`
      SELECT c.id AS "clusterId", m.state, c.verdict -> 'downtime' AS downtime
      FROM cluster_monitors m JOIN clusters c ON c.id = m.cluster_id WHERE c.id = ANY (${clusterIds}::uuid[])`;
  }

  /** Skips a state whose sample is not newer than the stored one, so a repeated job counts nothing twice. */
  async write(states: readonly CollectedState[]): Promise<void> {
    const rows = states.map(({ clusterId: id, state }) => ({
      id,
      state,
      samples: [rowOf(state.latest, false), rowOf(state.hour, true)],
    }));
    await this.prisma.$executeRaw`
      WITH advanced AS (
        UPDATE cluster_monitors m SET state = r.state
        FROM jsonb_to_recordset(${JSON.stringify(rows)}::jsonb) AS r (id uuid, state jsonb, samples jsonb)
        WHERE m.cluster_id = r.id AND (m.state IS NULL OR m.state #> '{latest,at}' < r.state #> '{latest,at}')
        RETURNING m.cluster_id, m.tenant_id, r.samples
      )
      INSERT INTO cluster_samples (cluster_id, tenant_id, at, up_seconds, down_seconds, planned_down_seconds, hourly, metrics)
      SELECT cluster_id, tenant_id, s.* FROM advanced,
        jsonb_to_recordset(samples)
          AS s (at timestamptz, up smallint, down smallint, planned smallint, hourly boolean, metrics real[])
      ON CONFLICT (cluster_id, hourly, at) DO UPDATE
        SET up_seconds = excluded.up_seconds, down_seconds = excluded.down_seconds,
            planned_down_seconds = excluded.planned_down_seconds, metrics = excluded.metrics`;
  }

  requestProbes(clusterIds: readonly string[]): Promise<void> {
    return requestProbes(this.prisma, Prisma.sql`c.id = ANY (${clusterIds}::uuid[])`);
  }

  /**
   * Deletes expired samples and all metrics of deleted clusters. Deletes old metrics. OFFSET 0 makes PostgreSQL scan
   * one index range per cluster instead of the whole table.
   */
  async prune(now: number): Promise<void> {
    await this.prisma.$executeRaw`
      WITH deleted AS (
        DELETE FROM cluster_monitors WHERE NOT EXISTS (SELECT FROM clusters WHERE id = cluster_id) RETURNING cluster_id
      ), cutoffs AS (
        SELECT m.cluster_id, k.hourly, CASE WHEN d.cluster_id IS NULL THEN k.at ELSE 'infinity' END AS at
        FROM cluster_monitors m LEFT JOIN deleted d USING (cluster_id), (VALUES
          (false, ${new Date(now - RAW_RETENTION_MS)}::timestamptz),
          (true, ${new Date(now - HOURLY_RETENTION_MS)}::timestamptz)
        ) k (hourly, at)
      )
      DELETE FROM cluster_samples WHERE ctid = ANY (ARRAY(
        SELECT s.ctid FROM cutoffs c, LATERAL (
          SELECT ctid FROM cluster_samples WHERE cluster_id = c.cluster_id AND hourly = c.hourly AND at < c.at OFFSET 0
        ) s
      ))`;
  }
}

/** Fits metric values to PostgreSQL's `real`. One out of range would fail the whole batch, so it becomes 0 or null. */
const rowOf = (
  { at, upSeconds, downSeconds, plannedDownSeconds = 0, values }: Sample,
  hourly: boolean,
): object => ({
  at: new Date(at),
  up: upSeconds,
  down: downSeconds,
  planned: plannedDownSeconds,
  hourly,
  metrics: METRIC_NAMES.map((name) => Math.fround(values[name] ?? NaN)),
});
