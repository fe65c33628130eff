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
  readonly expiresAt: Date;
}

export interface LoginChange extends ScopedRole {
  readonly formerId: string;
  readonly id: string;
  readonly expiresAt: Date;
}

@Injectable()
export class LoginRepository {
  async restingOn(tx: TenantTx, bindingId: string, at: Date): Promise<readonly LiveLogin[]> {
    const where = { bindingIds: { has: bindingId }, revokedAt: null, expiresAt: { gt: at } };
    return (await clientOf(tx).apiToken.findMany({ where })) as unknown as LiveLogin[];
  }

  /** Gives each login its new ID, role and end, and moves its browser sessions to that ID. */
  async setRoles(tx: TenantTx, changes: readonly LoginChange[], at: Date): Promise<void> {
    await clientOf(tx).$executeRaw`
      WITH changed AS (
        UPDATE api_tokens k SET id = c.id, role = c.role, clusters = c.clusters, expires_at = c."expiresAt",
          preview = c.preview, rotated_at = ${at}
        FROM jsonb_to_recordset(${JSON.stringify(changes)}::text::jsonb)
          c ("formerId" uuid, id uuid, role text, clusters jsonb, "expiresAt" timestamptz, preview boolean)
        WHERE k.id = c."formerId" RETURNING c."formerId", c.id)
      UPDATE browser_sessions s SET token_id = changed.id FROM changed WHERE s.token_id = changed."formerId"`;
  }

  async extend(tx: TenantTx, id: string, expiresAt: Date): Promise<void> {
    await clientOf(tx).apiToken.updateMany({ where: { id }, data: { expiresAt } });
  }

  async end(tx: TenantTx, ids: readonly string[], at: Date): Promise<void> {
    await clientOf(tx).$executeRaw`
      UPDATE api_tokens SET revoked_at = ${at} WHERE id = ANY (${[...ids]}::uuid[]) AND revoked_at IS NULL`;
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
