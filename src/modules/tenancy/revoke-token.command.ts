import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { Outbox } from '../../database/outbox';
import { AccessChanges, type Removal } from './access-changes';
import { TokenRepository } from './token.repository';

export class RevokeToken extends Command<Removal> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly keepsAdmin: boolean,
  ) {
    super();
  }
}

@CommandHandler(RevokeToken)
export class RevokeTokenHandler implements ICommandHandler<RevokeToken> {
  constructor(
    private readonly changes: AccessChanges,
    private readonly tokens: TokenRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name, keepsAdmin }: RevokeToken): Promise<Removal> {
    return this.changes.remove(invocation, keepsAdmin, async (tx) => {
      const revoked = await this.tokens.revoke(tx, name, new Date());
      if (revoked === undefined) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `there is no token ${name}`);
      }
      if (revoked.changed) {
        await this.outbox.append(tx, { kind: 'Token', objectId: revoked.id, change: 'updated' });
        await this.audit.allowed(tx, invocation, 'token.revoke', `token/${name}`);
      }
      const subject = (await this.tokens.findById(tx, revoked.id))?.subject ?? null;
      if (subject === null) {
        return [`token:${name}`];
      }
      // A person who ends their own login is not removed.
      return invocation.actor === `user:${subject}` ? [] : [`user:${subject}`];
    });
  }
}
