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

const toAffiliate = ({ id, data, endpoints, expiresAt }: Row, now: Date): StoredAffiliate => ({
  id,
  data,
  expiresAt,
  endpoints: Object.fromEntries(
    Object.entries(endpoints as StoredAffiliate['endpoints']).filter(([, until]) => until > now.getTime()),
  ),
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

  async clusterIds(): Promise<readonly string[]> {
    const rows = await this.prisma.secret.findMany({
      where: { clusterId: { not: null } },
      select: { clusterId: true },
    });
    return rows.flatMap(({ clusterId }) => clusterId ?? []);
  }

  async list(clusterKey: string): Promise<readonly StoredAffiliate[]> {
    const now = this.now();
    const rows = await this.prisma.discoveryAffiliate.findMany({
      where: { clusterKey, expiresAt: { gt: now } },
      orderBy: { id: 'asc' },
    });
    return rows.map((row) => toAffiliate(row, now));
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
        const now = this.now();
        const next = updatedAffiliate(
          row !== null && row.expiresAt > now ? toAffiliate(row, now) : undefined,
          update,
          now,
        );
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

  async deleteExpired(): Promise<void> {
    await this.prisma.$executeRaw`
      WITH gone AS (DELETE FROM discovery_affiliates WHERE expires_at <= ${this.now()} RETURNING cluster_key)
      SELECT pg_notify(${DISCOVERY_CHANNEL}, cluster_key) FROM gone`;
  }
}
