import { Injectable } from '@nestjs/common';
import type { Labels } from '../../domain/machines/select-machines';
import { DomainError } from '../../domain/shared/errors';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { isUuid } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface JoinTokenRow {
  readonly id: string;
  readonly labels: Labels;
  readonly createdBy: string;
  readonly createdAt: Date;
  readonly expiresAt: Date;
  readonly revokedAt: Date | null;
}

const KEEP_ENDED_MS = 30 * 24 * 3_600_000;

@Injectable()
export class JoinTokenRepository {
  /** Lists join tokens, newest first. */
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<JoinTokenRow>> {
    const rows = await clientOf(tx).machineJoinToken.findMany({
      where: { ...(after && { id: { lt: after[0] ?? '' } }) },
      orderBy: { id: 'desc' },
      take: size + 1,
    });
    return cutPage(rows as JoinTokenRow[], size, ({ id }) => [id]);
  }

  /** Stores a token and deletes long-ended ones. Returns the number of active tokens. */
  async create(tx: TenantTx, token: JoinTokenRow): Promise<number> {
    const { machineJoinToken: tokens } = clientOf(tx);
    const longAgo = { lt: new Date(token.createdAt.getTime() - KEEP_ENDED_MS) };
    await tokens.deleteMany({ where: { OR: [{ expiresAt: longAgo }, { revokedAt: longAgo }] } });
    await tokens.create({ data: { ...token, tenantId: tx.tenantId } });
    return tokens.count({ where: { revokedAt: null, expiresAt: { gt: token.createdAt } } });
  }

  /** Throws JOIN_TOKEN_NOT_FOUND. */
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

  /** Returns false if the token was already revoked. Throws JOIN_TOKEN_NOT_FOUND. */
  async revoke(tx: TenantTx, id: string): Promise<boolean> {
    await this.get(tx, id);
    const { count } = await clientOf(tx).machineJoinToken.updateMany({
      where: { id, revokedAt: null },
      data: { revokedAt: new Date() },
    });
    return count > 0;
  }
}
