import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import type { TokenMaker } from '../../domain/access/admit-token';
import { hasExpired, isSameGrant } from '../../domain/access/change-role';
import { DomainError } from '../../domain/shared/errors';
import type { Invocation } from '../../platform/http/invocation';
import { AccessChanges } from './access-changes';
import { auditedRole, RoleChanges, type RoleChange } from './role-changes';
import { TokenRepository, type TokenRow } from './token.repository';

/** Changes an API token's role, scope or expiry, and keeps its secret. Whatever the token has opened ends. */
export class UpdateToken extends Command<TokenRow> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly name: string,
    readonly change: RoleChange,
  ) {
    super();
  }
}

@CommandHandler(UpdateToken)
export class UpdateTokenHandler implements ICommandHandler<UpdateToken> {
  constructor(
    private readonly changes: AccessChanges,
    private readonly tokens: TokenRepository,
    private readonly roles: RoleChanges,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, maker, name, change }: UpdateToken): Promise<TokenRow> {
    return this.changes.run(invocation, async (tx) => {
      const former = await this.tokens.find(tx, name);
      if (former?.revokedAt !== null) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `there is no token ${name}`);
      }
      if (former.subject !== null) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `${name} is a login, and not an API token`, {
          help: "Change the member's role instead: quorate member set-role ISSUER:GROUP ROLE.",
        });
      }
      // Nobody may have revoked a leaked secret that had already expired.
      if (change.ttlSeconds !== undefined && hasExpired(former, new Date())) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `the token ${name} has expired`, {
          help: 'An expired secret cannot become valid again. Create a new token: quorate token create NAME --role ROLE.',
        });
      }
      const wanted = await this.roles.resolve(tx, maker, 'token', former, change);
      if (isSameGrant(former, wanted)) {
        return former;
      }
      const row = await this.tokens.setRole(tx, former, wanted);
      await this.roles.refuseLastAdmin(tx, former, row);
      await this.outbox.append(tx, { kind: 'Token', objectId: former.id, change: 'deleted' });
      await this.outbox.append(tx, { kind: 'Token', objectId: row.id, change: 'created' });
      await this.audit.allowed(tx, invocation, 'token.update', `token/${name}`, {
        ...auditedRole(row),
        former: auditedRole(former),
      });
      return row;
    });
  }
}
