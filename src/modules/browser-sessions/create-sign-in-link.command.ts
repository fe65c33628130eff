import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { Opener } from '../../domain/access/principal';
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
    readonly opener: Opener,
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

  async execute({ invocation, opener }: CreateSignInLink): Promise<SignInLink> {
    const code = newApiToken('link');
    const id = newId();
    const seenAt = new Date();
    const expiresAt = new Date(seenAt.getTime() + LINK_MS);
    await this.work.run(invocation.tenantId, async (tx) => {
      await this.sessions.create(tx, {
        id,
        ...opener,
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
