import { Injectable } from '@nestjs/common';
import { acrossTenant, clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';

@Injectable()
export class LoginRepository {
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
