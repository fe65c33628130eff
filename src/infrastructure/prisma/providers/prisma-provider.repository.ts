import type { ProviderAgent } from '../../../modules/providers/provider-agent';
import { ProviderRepository, type ProviderOwner } from '../../../modules/providers/provider.repository';
import type { SystemPrisma } from '../prisma-clients';
import { readTenantRef } from '../tenancy/read-tenant-ref';
import { batched } from '../../../platform/batching';

export class PrismaProviderRepository extends ProviderRepository {
  /** Agent lookups are batched, because one runs on every call from a provider agent. */
  private readonly agentById = batched(async (ids) => {
    const agents = await this.prisma.$queryRaw<ProviderAgent[]>`
      SELECT a.id::text AS "agentId", a.name AS "agentName", a.provider_id::text AS "providerId",
             a.tenant_id::text AS "tenantId", t.kind = 'platform' AS "ofPlatform"
      FROM provider_agents a JOIN tenants t ON t.id = a.tenant_id
      WHERE a.id = ANY(${ids}::uuid[]) AND a.revoked_at IS NULL`;
    return new Map(agents.map((agent) => [agent.agentId, agent]));
  });

  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async findByJoinToken(hash: Uint8Array<ArrayBuffer>, now: Date): Promise<ProviderOwner | undefined> {
    const token = await this.prisma.providerJoinToken.findUnique({ where: { hash } });
    const isUsable =
      token !== null && token.revokedAt === null && (token.expiresAt === null || token.expiresAt > now);
    return isUsable
      ? { providerId: token.providerId, tenant: await readTenantRef(this.prisma, token.tenantId) }
      : undefined;
  }

  async findAgent(providerId: string, agentId: string): Promise<ProviderAgent | undefined> {
    const agent = await this.agentById(agentId);
    return agent?.providerId === providerId ? agent : undefined;
  }
}
