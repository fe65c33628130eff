import { DomainError } from '../../../domain/shared/errors';
import { JoinTokenRepository, type JoinTokenRow } from '../../../modules/join-tokens/join-token.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { isUuid } from '../../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { clientOf } from '../prisma-tenant-unit-of-work';

const KEEP_ENDED_MS = 30 * 24 * 3_600_000;

export class PrismaJoinTokenRepository extends JoinTokenRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<JoinTokenRow>> {
    const rows = await clientOf(tx).machineJoinToken.findMany({
      where: { ...(after && { id: { lt: after[0] ?? '' } }) },
      orderBy: { id: 'desc' },
      take: size + 1,
    });
    return cutPage(rows as JoinTokenRow[], size, ({ id }) => [id]);
  }

  async create(tx: TenantTx, token: JoinTokenRow): Promise<number> {
    const { machineJoinToken: tokens } = clientOf(tx);
    const longAgo = { lt: new Date(token.createdAt.getTime() - KEEP_ENDED_MS) };
    await tokens.deleteMany({ where: { OR: [{ expiresAt: longAgo }, { revokedAt: longAgo }] } });
    await tokens.create({ data: { ...token, tenantId: tx.tenantId } });
    return tokens.count({ where: { revokedAt: null, expiresAt: { gt: token.createdAt } } });
  }

  async get(tx: TenantTx, id: string): Promise<JoinTokenRow> {
    const row = isUuid(id) ? await clientOf(tx).machineJoinToken.findUnique({ where: { id } }) : null;
    if (row === null) {
      throw new DomainError(
        'not-found',
        'JOIN_TOKEN_NOT_FOUND',
        `there is no join token ${isUuid(id) ? id : 'with that ID'}`,
      );
    }
    return row as JoinTokenRow;
  }

  async revoke(tx: TenantTx, id: string): Promise<boolean> {
    await this.get(tx, id);
    const { count } = await clientOf(tx).machineJoinToken.updateMany({
      where: { id, revokedAt: null },
      data: { revokedAt: new Date() },
    });
    return count > 0;
  }
}
