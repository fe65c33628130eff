import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { openerOf, type Principal } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { actorOf } from '../../platform/http/request-context';
import { newId } from '../../platform/ids';
import { hashToken, newApiToken } from '../../platform/api-token';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BrowserSessionRepository } from './browser-session.repository';

/** The maximum session lifetime, the same as for a login. */
const LONGEST_MS = 12 * 3_600_000;

export interface OpenedBrowserSession {
  /** The cookie value. Only its hash is stored. */
  readonly secret: string;
}

export class OpenBrowserSession extends Command<OpenedBrowserSession> {
  constructor(
    readonly principal: Principal,
    readonly requestId: string,
    readonly by: {
      readonly link?: Uint8Array<ArrayBuffer>;
      /** The ID of the login's token, which ends with the session. */
      readonly id?: string;
    },
  ) {
    super();
  }
}

@CommandHandler(OpenBrowserSession)
export class OpenBrowserSessionHandler implements ICommandHandler<OpenBrowserSession> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: BrowserSessionRepository,
    private readonly audit: AuditLog,
  ) {}

  /** Always generates a new secret, to prevent session fixation. */
  async execute({ principal, requestId, by }: OpenBrowserSession): Promise<OpenedBrowserSession> {
    const secret = newApiToken('browser');
    const { tenantId } = principal;
    const id = by.id ?? newId();
    const now = new Date();
    await this.work.run(tenantId, async (tx) => {
      if (by.link !== undefined && !(await this.sessions.followLink(tx, by.link, now))) {
        throw new DomainError('unauthenticated', 'SIGN_IN_LINK_INVALID', '');
      }
      const expiresAt = new Date(now.getTime() + LONGEST_MS);
      const times = { openedAt: now, seenAt: now, expiresAt };
      await this.sessions.create(tx, { id, ...openerOf(principal), hash: hashToken(secret), ...times });
      const caller = { actor: actorOf(principal), requestId };
      const detail = { by: by.link !== undefined ? 'link' : by.id !== undefined ? 'login' : 'token' };
      await this.audit.allowed(tx, caller, 'browser-session.open', `browser-session/${id}`, detail);
    });
    return { secret };
  }
}
