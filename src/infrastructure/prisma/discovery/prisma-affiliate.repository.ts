import {
  MAX_AFFILIATES,
  updatedAffiliate,
  type AffiliateUpdate,
  type StoredAffiliate,
} from '../../../domain/discovery/affiliate';
import { DomainError } from '../../../domain/shared/errors';
import { AffiliateRepository } from '../../../gateways/discovery/affiliate.repository';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

/** The PostgreSQL channel for discovery changes. A notification's payload identifies the cluster that changed. */
export const DISCOVERY_CHANNEL = 'quorate_discovery';

type Row = Omit<StoredAffiliate, 'endpoints'> & { readonly endpoints: unknown };

const toAffiliate = ({ id, data, endpoints, expiresAt }: Row): StoredAffiliate => ({
  id,
  data,
  expiresAt,
  endpoints: endpoints as StoredAffiliate['endpoints'],
});

export class PrismaAffiliateRepository extends AffiliateRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly now: () => Date,
  ) {
    super();
  }

  async ping(): Promise<void> {
    await this.prisma.$executeRaw`SELECT 1`;
  }

  async secretRevisions(): Promise<ReadonlyMap<string, number>> {
    const rows = await this.prisma.secret.findMany({
      where: { clusterId: { not: null } },
      select: { clusterId: true, revision: true },
    });
    return new Map(rows.map(({ clusterId, revision }) => [clusterId ?? '', revision]));
  }

  async list(clusterKey: string): Promise<readonly StoredAffiliate[]> {
    const rows = await this.prisma.discoveryAffiliate.findMany({
      where: { clusterKey },
      orderBy: { id: 'asc' },
    });
    return rows.map(toAffiliate);
  }

  async update(clusterKey: string, update: AffiliateUpdate): Promise<void> {
    const where = { clusterKey_id: { clusterKey, id: update.id } };
    await this.prisma.$transaction(
      async (tx) => {
        // PostgreSQL delivers the change notification only when the transaction commits.
        await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended(${clusterKey}, 0)), pg_notify(${DISCOVERY_CHANNEL}, ${clusterKey})`;
        const abandoned = await tx.$queryRaw<unknown[]>`
          SELECT 1 FROM clusters WHERE abandoned IS NOT NULL AND abandoned -> 'nodeIds' @> to_jsonb(${update.id}::text)`;
        if (abandoned.length > 0) {
          return;
        }
        const row = await tx.discoveryAffiliate.findUnique({ where });
        if (
          row === null &&
          (await tx.discoveryAffiliate.count({ where: { clusterKey } })) >= MAX_AFFILIATES
        ) {
          throw new DomainError(
            'limited',
            'RATE_LIMITED',
            `a cluster can have at most ${MAX_AFFILIATES} affiliates`,
          );
        }
        const next = updatedAffiliate(row === null ? undefined : toAffiliate(row), update, this.now());
        const values = { ...next, data: Uint8Array.from(next.data) };
        await tx.discoveryAffiliate.upsert({ where, create: { clusterKey, ...values }, update: values });
      },
      { maxWait: 10_000, timeout: 10_000 },
    );
  }

  async delete(clusterKey: string, id: string): Promise<void> {
    await this.prisma.$executeRaw`
      WITH gone AS (DELETE FROM discovery_affiliates WHERE cluster_key = ${clusterKey} AND id = ${id} RETURNING cluster_key)
      SELECT pg_notify(${DISCOVERY_CHANNEL}, cluster_key) FROM gone`;
  }

  async deleteExpired(keptClusterKeys: readonly string[]): Promise<void> {
    const now = this.now();
    const kept = [...keptClusterKeys];
    await this.prisma.$executeRaw`
      WITH gone AS (
        DELETE FROM discovery_affiliates
        WHERE expires_at <= ${now} AND cluster_key NOT IN (SELECT unnest(${kept}::text[])) RETURNING cluster_key)
      SELECT pg_notify(${DISCOVERY_CHANNEL}, cluster_key) FROM gone`;
    await this.prisma.$executeRaw`
      WITH changed AS (
        UPDATE discovery_affiliates SET endpoints = (
          SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(endpoints)
          WHERE value::numeric > ${now.getTime()}::numeric)
        WHERE cluster_key NOT IN (SELECT unnest(${kept}::text[]))
          AND EXISTS (SELECT FROM jsonb_each(endpoints) WHERE value::numeric <= ${now.getTime()}::numeric)
        RETURNING cluster_key)
      SELECT pg_notify(${DISCOVERY_CHANNEL}, cluster_key) FROM changed`;
  }
}
