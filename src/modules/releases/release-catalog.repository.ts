import { Injectable } from '@nestjs/common';
import type { CatalogueNews, Withdrawal } from '../../domain/versions/extend-catalogue';
import type { KubernetesRelease } from '../../domain/versions/kubernetes-releases';
import type { PolicyPart, WrittenPolicies } from '../../domain/versions/version-policy';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import { KUBERNETES_FEED } from './ports/release-feed';

export interface PolicySubject {
  readonly tenantId?: string;
  readonly tier?: string;
}

/** The installation's releases and version policies. The platform owns the rows, and they apply to all tenants. */
@Injectable()
export class ReleaseCatalogRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async news(): Promise<CatalogueNews> {
    const rows = await this.prisma.talosRelease.findMany();
    return {
      discovered: rows.flatMap(({ version, discoveredAt: at }) => (at === null ? [] : [{ version, at }])),
      withdrawals: rows.flatMap(({ version, withdrawal }) => {
        const written = withdrawal as Omit<Withdrawal, 'version'> | null;
        return written === null ? [] : [{ version, reason: written.reason, use: written.use }];
      }),
    };
  }

  /** Triggers a reconcile of every tenant's clusters that want a Talos release and do not run it everywhere. */
  async announceToClusters(version: string): Promise<void> {
    await this.prisma.$executeRaw`
      ${INSERT_OUTBOX} SELECT tenant_id, 'Cluster', id, 'updated', 'cluster:' || id FROM clusters
      WHERE spec ->> 'talosVersion' = ${version} AND NOT conditions @> '[{"type": "TalosUpToDate", "status": "True"}]'`;
  }

  async kubernetesReleases(): Promise<KubernetesRelease[]> {
    return (await this.prisma.kubernetesRelease.findMany()).map(
      ({ version, source, withdrawn, discoveredAt }) => ({
        version,
        source: source as KubernetesRelease['source'],
        ...(withdrawn !== null && { withdrawn }),
        ...(discoveredAt !== null && { discoveredAt }),
      }),
    );
  }

  /** When an Image Factory last answered. */
  async refreshedAt(): Promise<Date | undefined> {
    const { _max } = await this.prisma.releaseFeed.aggregate({
      _max: { refreshedAt: true },
      where: { NOT: { url: { startsWith: KUBERNETES_FEED } } },
    });
    return _max.refreshedAt ?? undefined;
  }

  async policies({ tenantId, tier }: PolicySubject): Promise<WrittenPolicies> {
    const rows = await this.prisma.versionPolicy.findMany({
      where: {
        OR: [
          { scope: 'installation' },
          ...(tier === undefined ? [] : [{ scope: 'tier', subject: tier }]),
          ...(tenantId === undefined ? [] : [{ scope: 'tenant', subject: tenantId }]),
        ],
      },
    });
    return Object.fromEntries(rows.map((row) => [row.scope, row.policy as PolicyPart]));
  }

  /** Reads every policy with one query. Returns the function that selects those of a subject. */
  async allPolicies(): Promise<(subject: PolicySubject) => WrittenPolicies> {
    const rows = await this.prisma.versionPolicy.findMany();
    return ({ tenantId, tier }) =>
      Object.fromEntries(
        rows
          .filter(
            ({ scope, subject }) =>
              scope === 'installation' || subject === (scope === 'tier' ? tier : tenantId),
          )
          .map((row) => [row.scope, row.policy as PolicyPart]),
      );
  }
}
