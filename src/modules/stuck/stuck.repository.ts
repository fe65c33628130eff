import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { inMs } from '../../database/statements/machine-request-statements';
import { RETURN_VALID_MS } from '../../domain/machines/removed-machine';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { StoredStuck } from '../clusters/cluster-rows';
import { stuckForOperators } from '../../domain/operator-view/explanation';

export interface StuckCluster {
  readonly tenantName: string;
  readonly clusterName: string;
  readonly managed: boolean;
  readonly isStandby: boolean;
  readonly isSuspended: boolean;
  /** The names of the cluster's machines that belong to the tenant. */
  readonly tenantMachines: readonly string[];
  readonly stuck: readonly StoredStuck[];
}

/** A machine at a platform provider that has no request, for example after a forced removal. */
export interface UnownedMachine {
  readonly providerName: string;
  readonly providerMachineRef: string;
  readonly firstSeenAt: Date;
  /** Set for a removed machine that still calls the link. */
  readonly isWiped: boolean | null;
}

const MOST = 100;
type Listed = StuckCluster & { readonly id: string };

@Injectable()
export class StuckRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async list({ size, after }: PageRequest): Promise<Page<StuckCluster>> {
    const rows = await this.prisma.$queryRaw<Listed[]>`
      SELECT c.id, t.name AS "tenantName", c.name AS "clusterName", c.managed, c.stuck, t.kind = 'standby' AS "isStandby",
             t.suspension IS NOT NULL AS "isSuspended",
             ARRAY(SELECT name FROM cluster_machines m WHERE m.tenant_id = c.tenant_id AND m.cluster_id = c.id AND NOT m.managed) AS "tenantMachines"
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE c.stuck <> '[]'::jsonb AND (t.kind <> 'standby' OR c.stuck @> '[{"forceable": true}]') AND
        (${after?.[0] ?? null}::uuid IS NULL OR c.id > ${after?.[0] ?? null}::uuid)
      ORDER BY c.id LIMIT ${size + 1}`;
    const seen = rows.map((row) => ({ ...row, stuck: row.stuck.map(stuckForOperators) }));
    return cutPage(seen, size, (row) => [row.id]);
  }

  /** Unowned machines of platform providers, oldest first, at most 100. */
  unowned(): Promise<readonly UnownedMachine[]> {
    return this.prisma.$queryRaw<UnownedMachine[]>`
      SELECT p.name AS "providerName", m.provider_machine_ref AS "providerMachineRef", m.first_seen_at AS "firstSeenAt",
             NULL::boolean AS "isWiped"
      FROM machines m JOIN providers p ON p.id = m.provider_id
      WHERE p.hidden AND m.request_id IS NULL AND m.cluster_id IS NULL AND m.gone_at IS NULL
      UNION ALL
      SELECT p.name, l.removal ->> 'name', l.removed_at, l.wiped_at IS NOT NULL
      FROM machine_links l JOIN providers p ON p.id = (l.removal ->> 'providerId')::uuid AND p.tenant_id = l.tenant_id
      JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform'
      WHERE l.returned_at > ${inMs(-RETURN_VALID_MS)}
      ORDER BY 3, 2 LIMIT ${MOST}`;
  }
}
