import { Injectable } from '@nestjs/common';
import type { ProviderLoad } from '../../domain/capacity/evaluate-capacity';
import type { ProviderAlerts } from '../../domain/providers/provider-alerts';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { IS_ACTIVE_AGENT } from '../../database/statements/machine-request-statements';

export interface PlatformProvider extends ProviderLoad {
  readonly id: string;
  readonly lastHeartbeatAt: Date | null;
  /** The provider that takes its clusters, if it was declared lost. */
  readonly successor: string | null;
  readonly alerts: ProviderAlerts;
}

/** Reads cross tenants, because a worker has no tenant. */
@Injectable()
export class CapacityRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Sorted by name and not paginated: an installation has few. */
  providers(): Promise<PlatformProvider[]> {
    return this.prisma.$queryRaw`
      SELECT p.id::text, p.name, p.alias IS NOT NULL AS "hasAlias",
        p.loss IS NOT NULL AS "isLost", p.loss ->> 'to' AS successor,
        p.last_heartbeat_at AS "lastHeartbeatAt", coalesce(p.alerts, '{}') AS alerts,
        coalesce(p.closed_domains, '[]') AS closed,
        ARRAY(SELECT a.name FROM provider_agents a
              WHERE a.tenant_id = p.tenant_id AND a.provider_id = p.id AND ${IS_ACTIVE_AGENT} AND NOT a.supports_closed_domains
              ORDER BY a.name) AS "olderAgents",
        (SELECT coalesce(jsonb_agg(jsonb_build_object('name', k.name, 'shape', k.shape) ORDER BY k.name), '[]')
         FROM machine_classes k WHERE k.tenant_id = p.tenant_id AND k.provider_id = p.id) AS "offeredClasses",
        (SELECT a.capacity FROM provider_agents a
         WHERE a.tenant_id = p.tenant_id AND a.provider_id = p.id AND a.revoked_at IS NULL AND a.capacity IS NOT NULL
         ORDER BY a.capacity ->> 'reportedAt' DESC LIMIT 1) AS report,
        (SELECT coalesce(jsonb_agg(placed), '[]') FROM (
           SELECT coalesce(m.failure_domain, '') AS domain, r.spec -> 'shape' AS shape, count(*) AS machines
           FROM machines m JOIN machine_requests r ON r.id = m.request_id
           WHERE m.tenant_id = p.tenant_id AND m.provider_id = p.id AND m.gone_at IS NULL AND r.abandoned_at IS NULL
           GROUP BY 1, 2) placed) AS placed,
        (SELECT count(*)::int FROM machine_requests r
         WHERE r.tenant_id = p.tenant_id AND r.provider_id = p.id AND r.phase IN ('Pending', 'Claimed', 'Provisioning', 'Failed')
           AND r.last_error ->> 'code' = 'CAPACITY_DEPLETED' AND r.deprovision_requested_at IS NULL
           AND r.ordered_by IS DISTINCT FROM standby_tenant_id()) AS refused
      FROM providers p JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform' ORDER BY p.name`;
  }
}
