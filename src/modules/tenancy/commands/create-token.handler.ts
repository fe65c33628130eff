import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { admitTokenMaker, admitTokenRole } from '../../../domain/access/admit-token';
import { hashToken, newApiToken } from '../../access/api-token';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { findNamed } from '../../clusters/existing-cluster';
import { QuotaRepository } from '../../quota/quota.repository';
import { AuditLog, type AuditEntry } from '../audit-log';
import { Outbox } from '../outbox';
import { TenantUnitOfWork } from '../tenant-unit-of-work';
import { TokenRepository, type TokenRow } from '../token.repository';
import { CreateToken } from './create-token.command';

@CommandHandler(CreateToken)
export class CreateTokenHandler implements ICommandHandler<CreateToken> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: TokenRepository,
    private readonly clusters: ClusterRepository,
    private readonly outbox: Outbox,
    private readonly quotas: QuotaRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({
    invocation,
    maker,
    home,
    request,
  }: CreateToken): Promise<{ row: TokenRow; token: string }> {
    const { name, role, recovery } = request;
    const input = { maker, role, forClusters: request.clusters !== undefined, recovery };
    admitTokenRole(input);
    const token = newApiToken();
    const now = new Date();
    const made = await this.work.run(invocation.tenantId, async (tx) => {
      const hasAdmin = maker === 'visitor' && (await this.tokens.hasAdmin(tx));
      const validFrom = admitTokenMaker(input, { hasAdmin, now });
      const begins = (validFrom ?? now).getTime();
      const expiresAt =
        request.ttlSeconds === undefined ? null : new Date(begins + request.ttlSeconds * 1000);
      const clusters = request.clusters && (await findNamed(this.clusters, tx, request.clusters));
      const row = await this.tokens.create(tx, {
        name,
        role,
        hash: hashToken(token),
        expiresAt,
        ...(clusters && { clusters }),
        ...(validFrom && { validFrom }),
      });
      await this.quotas.admit(tx, 'tokens');
      await this.outbox.append(tx, { kind: 'Token', objectId: row.id, change: 'created' });
      const entry: AuditEntry = {
        ...invocation,
        action: 'token.create',
        object: `token/${name}`,
        outcome: 'allowed',
        detail: {
          role,
          expiresAt: expiresAt?.toISOString() ?? null,
          ...(clusters && { clusters: clusters.map((cluster) => cluster.name) }),
          ...(validFrom && { recovery, validFrom: validFrom.toISOString() }),
        },
      };
      await this.audit.append(tx, entry);
      return { row, entry };
    });
    if (maker === 'visitor') {
      const detail = { ...made.entry.detail, tenant: invocation.tenantId };
      await this.work.run(home, (tx) => this.audit.append(tx, { ...made.entry, detail }));
    }
    return { row: made.row, token };
  }
}
