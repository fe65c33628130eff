import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import type { Principal } from '../../domain/access/principal';
import { actorOf } from '../../platform/http/request-context';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { loginName } from '../identity/login-name';
import { TokenRepository } from '../tenancy/token.repository';
import { BrowserSessionRepository } from './browser-session.repository';

export class EndBrowserSession extends Command<void> {
  constructor(
    readonly sessionId: string,
    readonly principal: Principal,
    readonly requestId: string,
  ) {
    super();
  }
}

@CommandHandler(EndBrowserSession)
export class EndBrowserSessionHandler implements ICommandHandler<EndBrowserSession> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: BrowserSessionRepository,
    private readonly tokens: TokenRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ sessionId, principal, requestId }: EndBrowserSession): Promise<void> {
    const { tokenId, tenantId } = principal;
    await this.work.run(tenantId, async (tx) => {
      await lockAccess(tx);
      await this.sessions.end(tx, sessionId);
      // A login that was made in the browser has given the session its first ID, and ends with it.
      await this.tokens.revoke(tx, loginName(sessionId), new Date());
      // Wakes the watches, so that those of this session close.
      await this.outbox.append(tx, { kind: 'Token', objectId: tokenId, change: 'updated' });
      const by = { actor: actorOf(principal), requestId };
      await this.audit.allowed(tx, by, 'browser-session.end', `browser-session/${sessionId}`);
    });
  }
}
