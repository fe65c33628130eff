import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../../domain/shared/errors';
import { AuditLog } from '../../tenancy/audit-log';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository } from '../tenant-provider.repository';
import { RevokeJoinToken } from './revoke-join-token.command';

@CommandHandler(RevokeJoinToken)
export class RevokeJoinTokenHandler implements ICommandHandler<RevokeJoinToken> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, provider: name, id }: RevokeJoinToken): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      const revoked = await this.providers.revokeJoinToken(tx, provider.id, id, new Date());
      if (revoked === undefined) {
        throw new DomainError('not-found', 'JOIN_TOKEN_NOT_FOUND', `there is no join token ${id}`);
      }
      if (revoked.changed) {
        await this.audit.append(tx, {
          ...invocation,
          action: 'join-token.revoke',
          object: `provider/${name}`,
          outcome: 'allowed',
          detail: { id },
        });
      }
    });
  }
}
