import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { admitTokenMaker, admitTokenRole, type TokenMaker } from '../../domain/access/admit-token';
import { endAfter } from '../../domain/access/change-role';
import { hashToken, newApiToken } from '../../platform/api-token';
import { QuotaRepository } from '../quota/quota.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { RoleChanges, type GrantRequest } from './role-changes';
import { TokenRepository, type TokenRow } from './token.repository';

export interface TokenRequest extends GrantRequest {
  readonly name: string;
  /** The reason for creating an admin token although the tenant has one. */
  readonly recovery?: string | undefined;
}

/** The plaintext token is returned once and never stored. */
export class CreateToken extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly request: TokenRequest,
  ) {
    super();
  }
}

@CommandHandler(CreateToken)
export class CreateTokenHandler implements ICommandHandler<CreateToken> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: TokenRepository,
    private readonly roles: RoleChanges,
    private readonly outbox: Outbox,
    private readonly quotas: QuotaRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, maker, request }: CreateToken): Promise<{ row: TokenRow; token: string }> {
    const { name, role, recovery } = request;
    const input = { maker, role, forClusters: request.clusters !== undefined, recovery };
    admitTokenRole(input);
    const token = newApiToken();
    const now = new Date();
    const made = await this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const hasAdmin = maker === 'visitor' && (await this.tokens.hasAdmin(tx));
      const validFrom = admitTokenMaker(input, { hasAdmin, now });
      const { clusters, preview = false } = await this.roles.grant(tx, maker, 'token', request);
      const expiresAt = endAfter(request.ttlSeconds, validFrom ?? now);
      const row = await this.tokens.create(tx, {
        name,
        role,
        hash: hashToken(token),
        expiresAt,
        preview,
        createdBy: invocation.actor,
        personal: maker === 'visitor',
        ...(clusters && { clusters }),
        ...(validFrom && { validFrom }),
      });
      await this.quotas.admit(tx, 'tokens');
      await this.outbox.append(tx, { kind: 'Token', objectId: row.id, change: 'created' });
      const detail = {
        role,
        expiresAt: expiresAt?.toISOString() ?? null,
        ...(clusters && { clusters: clusters.map((cluster) => cluster.name) }),
        ...(preview && { preview }),
        ...(validFrom && { recovery, validFrom: validFrom.toISOString() }),
      };
      await this.audit.allowed(tx, invocation, 'token.create', `token/${name}`, detail);
      return row;
    });
    return { row: made, token };
  }
}
