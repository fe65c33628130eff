import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { endOfLink } from '../../domain/access/lifetime';
import { openerOf, type Principal } from '../../domain/access/principal';
import { newId } from '../../platform/ids';
import { hashToken, newApiToken } from '../../platform/api-token';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BrowserSessionRepository } from './browser-session.repository';

/** The sign-in link's lifetime: long enough to open it from a terminal. */
const LINK_MS = 10 * 60_000;

export interface SignInLink {
  readonly code: string;
  readonly expiresAt: Date;
}

export class CreateSignInLink extends Command<SignInLink> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Principal,
  ) {
    super();
  }
}

@CommandHandler(CreateSignInLink)
export class CreateSignInLinkHandler implements ICommandHandler<CreateSignInLink> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: BrowserSessionRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, caller }: CreateSignInLink): Promise<SignInLink> {
    const code = newApiToken('link');
    const id = newId();
    const seenAt = new Date();
    const expiresAt = endOfLink(caller, LINK_MS, seenAt);
    await this.work.run(invocation.tenantId, async (tx) => {
      await this.sessions.create(tx, {
        id,
        ...openerOf(caller),
        hash: hashToken(code),
        openedAt: null,
        seenAt,
        expiresAt,
      });
      const object = `browser-session/${id}`;
      await this.audit.allowed(tx, invocation, 'sign-in-link.create', object);
    });
    return { code, expiresAt };
  }
}
