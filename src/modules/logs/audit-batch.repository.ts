/** Batches of Kubernetes audit events. A body is gzipped JSON, one event per line, so bodies can be concatenated. */
import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

export interface AuditBatch {
  readonly seq: bigint;
  readonly receivedAt: Date;
  readonly body: Uint8Array;
}

export interface AuditLosses {
  /** Events that left the buffer before they reached the bucket. */
  readonly dropped: number;
  /** Why the last delivery failed; absent if it succeeded. */
  readonly failure?: string;
  /** The newest batch that Quorate refused in the last day, with the HTTP status. */
  readonly refusal?: { readonly at: Date; readonly status: number };
}

export interface AuditBacklog {
  readonly tenantId: string;
  readonly clusterIds: readonly string[];
}

/** Compressed, for each cluster. */
const BUFFER_BYTES = 32 * 1024 * 1024;
const BATCHES_PER_OBJECT = 200;

@Injectable()
export class AuditBatchRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Stores a batch, which is due for delivery if the cluster's tenant has a bucket. */
  async append(clusterId: string, events: number, body: Uint8Array): Promise<void> {
    await this.prisma.$executeRaw`
      INSERT INTO kubernetes_audit_batches (tenant_id, cluster_id, events, body, due_at)
      SELECT tenant_id, id, ${events}, ${body},
        (SELECT now() FROM backup_buckets b WHERE b.tenant_id = c.tenant_id AND b.left_at IS NULL LIMIT 1)
      FROM clusters c WHERE id = ${clusterId}::uuid`;
  }

  /** The newest batches between two sequence numbers, which are excluded, newest first. */
  newest(
    clusterId: string,
    { after, before }: { readonly after: bigint; readonly before?: bigint | undefined },
    limit: number,
  ): Promise<readonly AuditBatch[]> {
    return this.prisma.kubernetesAuditBatch.findMany({
      where: { clusterId, seq: { gt: after, ...(before !== undefined && { lt: before }) } },
      orderBy: { seq: 'desc' },
      take: limit,
    });
  }

  async losses(clusterId: string): Promise<AuditLosses> {
    const row = await this.prisma.kubernetesAuditLoss.findUnique({ where: { clusterId } });
    return {
      dropped: Number(row?.dropped ?? 0),
      ...(typeof row?.failure === 'string' && { failure: row.failure }),
      ...(typeof row?.refusedStatus === 'number' &&
        row.refusedAt !== null && { refusal: { at: row.refusedAt, status: row.refusedStatus } }),
    };
  }

  backlogs(): Promise<readonly AuditBacklog[]> {
    return this.prisma.$queryRaw<AuditBacklog[]>`
      SELECT tenant_id AS "tenantId", array_agg(DISTINCT cluster_id::text) AS "clusterIds"
      FROM kubernetes_audit_batches WHERE due_at <= now() GROUP BY tenant_id ORDER BY min(due_at)`;
  }

  /** Takes the oldest due batches. They are due again a minute later, unless they were delivered. */
  claim(clusterId: string): Promise<readonly AuditBatch[]> {
    return this.prisma.$queryRaw<AuditBatch[]>`
      WITH claimed AS (
        UPDATE kubernetes_audit_batches SET due_at = now() + interval '1 minute'
        WHERE seq IN (
          SELECT seq FROM kubernetes_audit_batches WHERE cluster_id = ${clusterId}::uuid AND due_at <= now()
          ORDER BY seq LIMIT ${BATCHES_PER_OBJECT} FOR UPDATE SKIP LOCKED)
        RETURNING seq, received_at AS "receivedAt", body)
      SELECT * FROM claimed ORDER BY seq`;
  }

  async markDelivered(clusterId: string, batches: readonly AuditBatch[]): Promise<void> {
    const where = { seq: { in: batches.map(({ seq }) => seq) } };
    await this.prisma.kubernetesAuditBatch.updateMany({ where, data: { dueAt: null } });
    await this.prisma.kubernetesAuditLoss.updateMany({ where: { clusterId }, data: { failure: null } });
  }

  async recordFailure(tenantId: string, clusterId: string, failure: string): Promise<void> {
    await this.prisma.kubernetesAuditLoss.upsert({
      where: { clusterId },
      create: { clusterId, tenantId, failure },
      update: { failure },
    });
  }

  async recordRefusal(clusterId: string, status: number): Promise<void> {
    await this.prisma.$executeRaw`
      INSERT INTO kubernetes_audit_losses (cluster_id, tenant_id, refused_at, refused_status)
      SELECT id, tenant_id, now(), ${status} FROM clusters WHERE id = ${clusterId}::uuid
      ON CONFLICT (cluster_id) DO UPDATE SET refused_at = excluded.refused_at, refused_status = excluded.refused_status`;
  }

  /** Enforces the limits of age and size, and returns how many undelivered events that dropped. */
  async prune(): Promise<number> {
    const [row] = await this.prisma.$queryRaw<{ dropped: number }[]>`
      WITH gone AS (
        DELETE FROM kubernetes_audit_batches WHERE seq IN (
          SELECT seq FROM (
            SELECT seq, received_at, due_at, sum(octet_length(body)) OVER (PARTITION BY cluster_id ORDER BY seq DESC) AS bytes
            FROM kubernetes_audit_batches) sized
          WHERE bytes > ${BUFFER_BYTES}
            OR received_at < now() - CASE WHEN due_at IS NULL THEN interval '1 hour' ELSE interval '1 day' END)
        RETURNING tenant_id, cluster_id, events, due_at
      ), counted AS (
        INSERT INTO kubernetes_audit_losses AS l (cluster_id, tenant_id, dropped)
        SELECT cluster_id, tenant_id, sum(events) FROM gone WHERE due_at IS NOT NULL GROUP BY 1, 2
        ON CONFLICT (cluster_id) DO UPDATE SET dropped = l.dropped + excluded.dropped
      )
      SELECT coalesce(sum(events), 0)::int AS dropped FROM gone WHERE due_at IS NOT NULL`;
    await this.prisma.$executeRaw`
      DELETE FROM kubernetes_audit_losses l WHERE NOT EXISTS (SELECT FROM clusters WHERE id = l.cluster_id)`;
    await this.prisma.$executeRaw`
      UPDATE kubernetes_audit_losses SET refused_at = NULL, refused_status = NULL WHERE refused_at < now() - interval '1 day'`;
    return row?.dropped ?? 0;
  }
}
