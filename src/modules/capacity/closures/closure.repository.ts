import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import { json } from '../../../database/statements/json-columns';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import type { ClosedDomain } from '../../../domain/capacity/closed-domains';
import type { HostedMachines, HostUser } from '../../../domain/capacity/preview-closing';

/** Reads cross tenants, because a host has machines of all of them. */
@Injectable()
export class ClosureRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Sorted by cluster. */
  hostedMachines(users: readonly HostUser[]): Promise<HostedMachines[]> {
    const providers = users.map(({ provider }) => provider.name);
    const domains = users.map(({ domain }) => domain);
    return this.prisma.$queryRaw`
      WITH hosted AS (
        SELECT m.id, m.cluster_id, r.spec #> '{shape,dataDiskBytes}' IS NOT NULL AS has_data_disk
        FROM unnest(${providers}::text[], ${domains}::text[]) AS host (provider, domain)
        JOIN providers p ON p.name = host.provider JOIN tenants owner ON owner.id = p.tenant_id AND owner.kind = 'platform'
        JOIN machines m ON m.provider_id = p.id AND m.failure_domain = host.domain AND m.gone_at IS NULL
        JOIN machine_requests r ON r.id = m.request_id AND r.abandoned_at IS NULL)
      SELECT t.name || '/' || c.name AS cluster, s.role, count(h.id)::int AS here, count(*)::int AS total,
             count(*) FILTER (WHERE h.id IS NULL AND shown.ready)::int AS "readyElsewhere",
             count(*) FILTER (WHERE h.has_data_disk)::int AS "dataDisks"
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      JOIN machines m ON m.cluster_id = c.id AND m.gone_at IS NULL JOIN machine_sets s ON s.id = m.machine_set_id
      LEFT JOIN hosted h ON h.id = m.id
      LEFT JOIN cluster_machines shown ON shown.tenant_id = c.tenant_id AND shown.cluster_id = c.id AND shown.name = m.hostname
      WHERE c.id IN (SELECT cluster_id FROM hosted)
      GROUP BY 1, 2 HAVING count(h.id) > 0 ORDER BY 1, 2`;
  }

  /** Takes a transaction of the platform tenant that holds the placement lock. */
  async setClosed(tx: TenantTx, id: string, closed: readonly ClosedDomain[]): Promise<void> {
    const data = { closedDomains: json(closed), version: { increment: 1 } };
    await clientOf(tx).provider.update({ where: { id }, data });
  }
}
