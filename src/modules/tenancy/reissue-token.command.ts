import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { TokenMaker } from '../../domain/access/admit-token';
import { hasExpired } from '../../domain/access/change-role';
import { rotatorsAfter } from '../../domain/access/created-by';
import { DomainError } from '../../domain/shared/errors';
import { hashToken, newApiToken } from '../../platform/api-token';
import { QuotaRepository } from '../quota/quota.repository';
import { AuditLog } from '../../database/audit-log';
import { AccessChanges } from './access-changes';
import type { TokenRequest } from './create-token.command';
import type { Invocation } from '../../platform/http/invocation';
import { Outbox } from '../../database/outbox';
import { auditedRole, RoleChanges } from './role-changes';
import { TokenRepository, type TokenRow } from './token.repository';

/** Replaces all of a token but its name. Whatever the previous secret has opened ends, and so gains no new rights. */
export class ReissueToken extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly request: Omit<TokenRequest, 'recovery'>,
  ) {
    super();
  }
}

@CommandHandler(ReissueToken)
export class ReissueTokenHandler implements ICommandHandler<ReissueToken> {
  constructor(
    private readonly changes: AccessChanges,
    private readonly tokens: TokenRepository,
    private readonly quotas: QuotaRepository,
    private readonly roles: RoleChanges,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, maker, request }: ReissueToken): Promise<{ row: TokenRow; token: string }> {
    const { name } = request;
    const token = newApiToken();
    return this.changes.run(invocation, async (tx) => {
      const former = await this.tokens.find(tx, name);
      const {
        role,
        clusters,
        expiresAt,
        preview = false,
      } = await this.roles.grant(tx, maker, 'token', request);
      const terms = { role, hash: hashToken(token), expiresAt, preview, ...(clusters && { clusters }) };
      const rotatedBy = rotatorsAfter(invocation.actor, name, await this.tokens.origins(tx));
      const row = former && (await this.tokens.reissue(tx, former.id, terms, rotatedBy));
      if (former === undefined || row === undefined) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `there is no token ${name}`);
      }
      // A reissue is how a token that expires is renewed, so only its role counts.
      await this.roles.refuseLastAdmin(tx, former, { ...row, expiresAt: former.expiresAt });
      // An expired token did not count.
      if (hasExpired(former, new Date())) {
        await this.quotas.admit(tx, 'tokens');
      }
      await this.outbox.append(tx, { kind: 'Token', objectId: former.id, change: 'deleted' });
      await this.outbox.append(tx, { kind: 'Token', objectId: row.id, change: 'created' });
      await this.audit.allowed(tx, invocation, 'token.reissue', `token/${name}`, {
        ...auditedRole(row),
        former: auditedRole(former),
      });
      return { row, token };
    });
  }
}
