import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { admitTokenRole, type TokenMaker } from '../../domain/access/admit-token';
import { rotatorsAfter } from '../../domain/access/created-by';
import { DomainError } from '../../domain/shared/errors';
import { hashToken, newApiToken } from '../../platform/api-token';
import { ClusterRepository } from '../clusters/cluster.repository';
import { findNamed } from '../clusters/existing-cluster';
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
    private readonly clusters: ClusterRepository,
    private readonly quotas: QuotaRepository,
    private readonly roles: RoleChanges,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, maker, request }: ReissueToken): Promise<{ row: TokenRow; token: string }> {
    const { name, role, ttlSeconds } = request;
    admitTokenRole({ maker, role, forClusters: request.clusters !== undefined });
    const token = newApiToken();
    const now = Date.now();
    const expiresAt = ttlSeconds === undefined ? null : new Date(now + ttlSeconds * 1000);
    return this.changes.run(invocation, async (tx) => {
      const former = await this.tokens.find(tx, name);
      const clusters = request.clusters && (await findNamed(this.clusters, tx, request.clusters));
      const terms = { role, hash: hashToken(token), expiresAt, ...(clusters && { clusters }) };
      const rotatedBy = rotatorsAfter(invocation.actor, name, await this.tokens.origins(tx));
      const row = former && (await this.tokens.reissue(tx, former.id, terms, rotatedBy));
      if (former === undefined || row === undefined) {
        throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `there is no token ${name}`);
      }
      await this.roles.refuseLastAdmin(tx, former, row);
      // An expired token did not count.
      if (former.expiresAt !== null && former.expiresAt.getTime() <= now) {
        await this.quotas.admit(tx, 'tokens');
      }
      await this.outbox.append(tx, { kind: 'Token', objectId: former.id, change: 'deleted' });
      await this.outbox.append(tx, { kind: 'Token', objectId: row.id, change: 'created' });
      await this.audit.allowed(tx, invocation, 'token.reissue', `token/${name}`, {
        ...auditedTerms(row),
        former: auditedTerms(former),
      });
      return { row, token };
    });
  }
}

const auditedTerms = (token: TokenRow): Record<string, unknown> => ({
  ...auditedRole(token),
  expiresAt: token.expiresAt?.toISOString() ?? null,
});
