import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../../database/access-lock';
import { joinTokensOf } from '../../../domain/providers/agent-join-tokens';
import { DomainError } from '../../../domain/shared/errors';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository } from '../tenant-provider.repository';

/**
 * Invalidates the agent's certificate, and the join token with which it could register again. Other agents keep their
 * certificates, and take over its work when its leases expire.
 */
export class RevokeAgent extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly provider: string,
    readonly agent: string,
  ) {
    super();
  }
}

@CommandHandler(RevokeAgent)
export class RevokeAgentHandler implements ICommandHandler<RevokeAgent> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, provider: name, agent }: RevokeAgent): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const provider = existingProvider(await this.providers.find(tx, name), name);
      const now = new Date();
      const revoked = await this.providers.revokeAgent(tx, provider.id, agent, now);
      if (revoked === undefined) {
        const agents = await this.providers.listAgents(tx, provider.id);
        const message = agents.some((one) => one.name === agent)
          ? `the agent ${agent} is already revoked`
          : `there is no agent ${agent}`;
        throw new DomainError('not-found', 'AGENT_NOT_FOUND', message, {
          help: `List the agents and their states: quorate provider agents ${name}`,
        });
      }
      const object = `provider/${name}/agent/${agent}`;
      await this.audit.allowed(tx, invocation, 'agent.revoke', object);
      const tokens = joinTokensOf(revoked, await this.providers.joinTokensOf(tx, provider.id));
      for (const { id } of tokens.filter(({ revokedAt }) => revokedAt === null)) {
        await this.providers.revokeJoinToken(tx, provider.id, id, now);
        await this.audit.allowed(tx, invocation, 'join-token.revoke', `provider/${name}`, { id, agent });
      }
    });
  }
}
