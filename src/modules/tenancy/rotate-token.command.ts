import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { rotatorsAfter } from '../../domain/access/created-by';
import { DomainError } from '../../domain/shared/errors';
import { hashToken, newApiToken } from '../../platform/api-token';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { Outbox } from '../../database/outbox';
import { AccessChanges } from './access-changes';
import { TokenRepository, type TokenRow } from './token.repository';

/** Replaces a token's secret. Its name, role and expiry stay. Whatever the previous secret has opened ends with it. */
export class RotateToken extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    /** How long the previous secret stays valid. */
    readonly keepFormerSeconds: number,
  ) {
    super();
  }
}

@CommandHandler(RotateToken)
export class RotateTokenHandler implements ICommandHandler<RotateToken> {
  constructor(
    private readonly changes: AccessChanges,
    private readonly tokens: TokenRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({
    invocation,
    name,
    keepFormerSeconds,
  }: RotateToken): Promise<{ row: TokenRow; token: string }> {
    const token = newApiToken();
    const row = await this.changes.run(invocation, async (tx) => {
      const now = new Date();
      const formerUntil = keepFormerSeconds === 0 ? null : new Date(now.getTime() + keepFormerSeconds * 1000);
      const rotatedBy = rotatorsAfter(invocation.actor, name, await this.tokens.origins(tx));
      const secret = { hash: hashToken(token), formerUntil, rotatedBy };
      const rotated = await this.tokens.rotate(tx, name, secret, now);
      if (rotated === undefined) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `there is no token ${name}`);
      }
      // Makes watches that use the previous secret reauthenticate.
      await this.outbox.append(tx, { kind: 'Token', objectId: rotated.id, change: 'updated' });
      await this.audit.allowed(tx, invocation, 'token.rotate', `token/${name}`, {
        formerUntil: formerUntil?.toISOString() ?? null,
      });
      return rotated;
    });
    return { row, token };
  }
}
