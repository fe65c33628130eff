import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { Invocation } from '../../platform/http/invocation';
import { LoginRepository } from './login.repository';

/** Ends the caller's own login. Returns false for any other token, which may be in use elsewhere and so stays valid. */
export class EndLogin extends Command<boolean> {
  constructor(
    readonly invocation: Invocation,
    readonly tokenId: string,
  ) {
    super();
  }
}

@CommandHandler(EndLogin)
export class EndLoginHandler implements ICommandHandler<EndLogin> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly logins: LoginRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, tokenId }: EndLogin): Promise<boolean> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const name = await this.logins.endOwn(tx, tokenId, new Date());
      if (name === undefined) {
        return false;
      }
      await this.audit.allowed(tx, invocation, 'logout', `token/${name}`);
      return true;
    });
  }
}
