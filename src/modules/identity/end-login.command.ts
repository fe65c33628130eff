import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { Principal } from '../../domain/access/principal';
import { actorOf } from '../../platform/http/request-context';
import { TokenRepository } from '../tenancy/token.repository';

/** Ends the caller's own login. Returns false for any other token, which may be in use elsewhere and so stays valid. */
export class EndLogin extends Command<boolean> {
  constructor(
    readonly principal: Principal,
    readonly requestId: string,
  ) {
    super();
  }
}

@CommandHandler(EndLogin)
export class EndLoginHandler implements ICommandHandler<EndLogin> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: TokenRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ principal, requestId }: EndLogin): Promise<boolean> {
    if (principal.isPerson !== true) {
      return false;
    }
    await this.work.run(principal.tenantId, async (tx) => {
      await lockAccess(tx);
      const login = await this.tokens.findById(tx, principal.tokenId);
      if (login?.revokedAt !== null) {
        return;
      }
      await this.tokens.revoke(tx, login.name, new Date());
      await this.outbox.append(tx, { kind: 'Token', objectId: login.id, change: 'updated' });
      await this.audit.allowed(tx, { actor: actorOf(principal), requestId }, 'logout', `token/${login.name}`);
    });
    return true;
  }
}
