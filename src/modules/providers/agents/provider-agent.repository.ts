import { Injectable } from '@nestjs/common';
import { POWER_SUPPORT_TTL_MS } from '../../../domain/providers/power';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import { newId } from '../../../platform/ids';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import type { CapacityReport } from '../../../domain/capacity/capacity-report';
import type { IsolationChoice } from '../../../domain/shared/isolation-choice';
import { Prisma } from '../../../generated/prisma/client';

export interface NewAgent {
  readonly providerId: string;
  readonly name: string;
  readonly softwareVersion: string;
  readonly joinTokenId: string;
}

/** What an agent says about itself in each heartbeat. */
export interface AgentReport {
  readonly supportsPower: boolean;
  readonly isolatesClusters: boolean;
  readonly partlyIsolatesClusters: boolean;
  readonly supportsServiceAddresses: boolean;
  readonly lacksInventory: boolean;
  readonly supportsDataDisks: boolean;
  readonly supportsClosedDomains: boolean;
  readonly problem: string | null;
  readonly providerType: string | null;
  /** Undefined keeps the agent's last one. */
  readonly capacity: CapacityReport | undefined;
}

interface RecordedHeartbeat {
  /** The time of the provider's previous heartbeat. */
  readonly previous: Date | null;
  /** The revision of its service addresses. */
  readonly revision: bigint | null;
  readonly isolation: IsolationChoice | null;
}

@Injectable()
export class ProviderAgentRepository {
  /** Returns the new agent's ID. It replaces any agent of the same name, whose certificate stops working. */
  async register(
    tx: TenantTx,
    { providerId, name, softwareVersion, joinTokenId }: NewAgent,
  ): Promise<string> {
    const id = newId();
    const { tenantId } = tx;
    const now = new Date();
    const fresh = {
      id,
      softwareVersion,
      registeredAt: now,
      joinTokenId,
      joinTokenUsedAt: now,
      lastHeartbeatAt: null,
      revokedAt: null,
    };
    await clientOf(tx).providerAgent.upsert({
      where: { tenantId_providerId_name: { tenantId, providerId, name } },
      create: { ...fresh, tenantId, providerId, name },
      update: { ...fresh, capacity: Prisma.DbNull },
    });
    return id;
  }

  /** False for a revoked agent too. */
  async isRegistered(tx: TenantTx, providerId: string, name: string): Promise<boolean> {
    return (await clientOf(tx).providerAgent.count({ where: { providerId, name, revokedAt: null } })) > 0;
  }

  async recordHeartbeat(
    tx: TenantTx,
    providerId: string,
    agentId: string,
    softwareVersion: string,
    report: AgentReport,
  ): Promise<RecordedHeartbeat> {
    const { supportsPower, isolatesClusters, partlyIsolatesClusters, lacksInventory, problem, providerType } =
      report;
    const capacity = report.capacity === undefined ? null : JSON.stringify(report.capacity);
    const revision = report.supportsServiceAddresses
      ? Prisma.sql`(SELECT revision FROM service_ranges WHERE provider_id = p.id)`
      : Prisma.sql`NULL::bigint`;
    const now = new Date();
    const recently = new Date(now.getTime() - POWER_SUPPORT_TTL_MS);
    // This returns the previous heartbeat, because subqueries see the rows as they were before the statement.
    const [row] = await clientOf(tx).$queryRaw<RecordedHeartbeat[]>`
      WITH agent AS (
        UPDATE provider_agents SET last_heartbeat_at = ${now}, software_version = ${softwareVersion},
          supports_power = ${supportsPower}, isolates_clusters = ${isolatesClusters},
          partly_isolates_clusters = ${partlyIsolatesClusters}, supports_service_addresses = ${report.supportsServiceAddresses},
          lacks_inventory = ${lacksInventory}, problem = ${problem}, provider_type = ${providerType},
          supports_data_disks = ${report.supportsDataDisks}, supports_closed_domains = ${report.supportsClosedDomains},
          capacity = coalesce(${capacity}::jsonb, capacity)
        WHERE id = ${agentId}::uuid RETURNING id, supports_power)
      UPDATE providers p SET last_heartbeat_at = ${now}, supports_power = agent.supports_power OR EXISTS (
        SELECT FROM provider_agents other
        WHERE other.provider_id = p.id AND other.id <> agent.id AND other.supports_power AND other.revoked_at IS NULL
          AND greatest(other.last_heartbeat_at, other.registered_at) >= ${recently})
      FROM agent WHERE p.id = ${providerId}::uuid
      RETURNING (SELECT last_heartbeat_at FROM providers WHERE id = p.id) AS previous, ${revision} AS revision, p.isolation`;
    return row ?? { previous: null, revision: null, isolation: null };
  }
}
