import { Injectable } from '@nestjs/common';
import type { TenantRef } from '../../../domain/access/principal';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { readTenantRef } from '../../../database/statements/read-tenant-ref';
import { batched } from '../../../platform/batching';
import type { AuthenticatedAgent } from './provider-agent';

export interface ProviderOwner {
  readonly providerId: string;
  readonly joinTokenId: string;
  readonly tenant: TenantRef;
}

/** Resolves an agent's credential to its tenant. This is the gateway's only cross-tenant lookup. */
@Injectable()
export class ProviderRepository {
  /** Agent lookups are batched, because one runs on every call from a provider agent. */
  private readonly agentById = batched(async (ids) => {
    const agents = await this.prisma.$queryRaw<AuthenticatedAgent[]>`
      SELECT a.id::text AS "agentId", a.name AS "agentName", a.provider_id::text AS "providerId",
             a.tenant_id::text AS "tenantId", t.kind = 'platform' AS "ofPlatform",
             (SELECT u.incarnation IS NOT NULL OR loss IS NOT NULL FROM journal_check, unchecked_database u) AS "isDatabaseInDoubt"
      FROM provider_agents a JOIN tenants t ON t.id = a.tenant_id
      WHERE a.id = ANY(${ids}::uuid[]) AND a.revoked_at IS NULL`;
    return new Map(agents.map((agent) => [agent.agentId, agent]));
  });

  constructor(private readonly prisma: SystemPrisma) {}

  /** Returns undefined if the token is unknown, expired or revoked. */
  async findByJoinToken(hash: Uint8Array<ArrayBuffer>, now: Date): Promise<ProviderOwner | undefined> {
    const token = await this.prisma.providerJoinToken.findUnique({ where: { hash } });
    const isUsable =
      token !== null && token.revokedAt === null && (token.expiresAt === null || token.expiresAt > now);
    return isUsable
      ? {
          providerId: token.providerId,
          joinTokenId: token.id,
          tenant: await readTenantRef(this.prisma, token.tenantId),
        }
      : undefined;
  }

  /** Returns undefined if the agent is unknown, revoked or replaced. */
  async findAgent(providerId: string, agentId: string): Promise<AuthenticatedAgent | undefined> {
    const agent = await this.agentById(agentId);
    return agent?.providerId === providerId ? agent : undefined;
  }
}
