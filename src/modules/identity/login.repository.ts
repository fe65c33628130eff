import { Injectable } from '@nestjs/common';
import { acrossTenant, clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { ScopedRole } from '../../domain/access/change-role';

export interface LiveLogin extends ScopedRole {
  readonly id: string;
  readonly name: string;
  readonly bindingIds: readonly string[];
  readonly isLimited: boolean | null;
}

@Injectable()
export class LoginRepository {
  async restingOn(tx: TenantTx, bindingId: string, at: Date): Promise<readonly LiveLogin[]> {
    const where = { bindingIds: { has: bindingId }, revokedAt: null, expiresAt: { gt: at } };
    return (await clientOf(tx).apiToken.findMany({ where })) as unknown as LiveLogin[];
  }

  async moveBrowserSessions(tx: TenantTx, formerId: string, tokenId: string): Promise<void> {
    await clientOf(tx).browserSession.updateMany({ where: { tokenId: formerId }, data: { tokenId } });
  }

  /** Ends the caller's login, even one that is limited to some clusters. Returns its name, or undefined for an API token. */
  endOwn(tx: TenantTx, tokenId: string, at: Date): Promise<string | undefined> {
    return acrossTenant(tx, async () => {
      const client = clientOf(tx);
      const [ended] = await client.apiToken.updateManyAndReturn({
        where: { id: tokenId, subject: { not: null } },
        data: { revokedAt: at },
        select: { name: true },
      });
      if (ended !== undefined) {
        await client.$executeRaw`
          ${INSERT_OUTBOX} SELECT tenant_id, 'Token', id, 'updated', NULL FROM api_tokens WHERE id = ${tokenId}::uuid`;
      }
      return ended?.name;
    });
  }
}
