import { randomBytes } from 'node:crypto';
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../../database/access-lock';
import { hashToken } from '../../../platform/api-token';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository } from '../tenant-provider.repository';

/** The plaintext token is returned once and never stored. */
export class CreateJoinToken extends Command<{
  readonly id: string;
  readonly token: string;
  readonly expiresAt: Date;
}> {
  constructor(
    readonly invocation: Invocation,
    readonly provider: string,
    readonly ttlSeconds: number,
  ) {
    super();
  }
}

@CommandHandler(CreateJoinToken)
export class CreateJoinTokenHandler implements ICommandHandler<CreateJoinToken> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({
    invocation,
    provider: name,
    ttlSeconds,
  }: CreateJoinToken): Promise<{ id: string; token: string; expiresAt: Date }> {
    const token = `qj_${randomBytes(32).toString('base64url')}`;
    const expiresAt = new Date(Date.now() + ttlSeconds * 1000);
    return this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const provider = existingProvider(await this.providers.find(tx, name), name);
      const { id } = await this.providers.addJoinToken(tx, provider.id, {
        hash: hashToken(token),
        expiresAt,
        createdBy: invocation.actor,
      });
      const detail = { id, expiresAt: expiresAt.toISOString() };
      await this.audit.allowed(tx, invocation, 'join-token.create', `provider/${name}`, detail);
      return { id, token, expiresAt };
    });
  }
}
