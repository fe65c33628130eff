import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { AccessEntry } from '../../domain/access/access-entry';
import type { Traces } from '../../domain/access/remaining-access';
import { asStaff } from '../../domain/access/staff-actor';

type OwnTraces = Omit<Traces, 'tenantTokens'>;

@Injectable()
export class RevocationRepository {
  constructor(private readonly system: SystemPrisma) {}

  /** The tokens that these actors of the platform created in tenants. Only its holder saw an invitation's token. */
  tenantTokens(actors: ReadonlySet<string>): Promise<Traces['tenantTokens']> {
    return this.system.$queryRaw`
      SELECT t.name AS tenant, k.name FROM api_tokens k JOIN tenants t ON t.id = k.tenant_id
      WHERE k.created_by = ANY (${[...actors].map(asStaff)}::text[])
        AND k.revoked_at IS NULL AND (k.expires_at IS NULL OR k.expires_at > now())
        AND NOT EXISTS (SELECT FROM invitations i WHERE i.tenant_id = k.tenant_id AND i.name = k.name AND i.accepted_at IS NOT NULL)
      ORDER BY t.name, k.name`;
  }

  async traces(tx: TenantTx, person: string, actors: ReadonlySet<string>): Promise<OwnTraces> {
    const theirs = [...actors];
    const subject = person.startsWith('user:') ? person.slice('user:'.length) : null;
    const [traces] = await clientOf(tx).$queryRaw<[OwnTraces]>`
      SELECT
        ARRAY(SELECT b.issuer || ':' || b."group" FROM role_bindings b,
                (SELECT * FROM api_tokens WHERE subject = ${subject} ORDER BY created_at DESC LIMIT 1) login
              WHERE b.id = ANY (login.binding_ids) OR b.issuer || ':' || b."group" = ANY (login.groups)) AS groups,
        ARRAY(SELECT name FROM webhooks WHERE created_by = ANY (${theirs}::text[]) ORDER BY name) AS webhooks,
        EXISTS (SELECT FROM backup_buckets WHERE left_at IS NULL) AS "hasBackupBucket",
        EXISTS (SELECT FROM support_consents WHERE "by" = ANY (${theirs}::text[]) AND (until IS NULL OR until > now()))
          AS "gaveSupportConsent",
        EXISTS (SELECT FROM provider_join_tokens WHERE created_by = ANY (${theirs}::text[])
                UNION ALL SELECT FROM machine_join_tokens WHERE created_by = ANY (${theirs}::text[])) AS "madeJoinTokens"`;
    return traces;
  }

  /** Returns the IDs of the ended tokens and logins. An invitation that was just accepted stays so. */
  async end(tx: TenantTx, entries: readonly AccessEntry[], at: Date): Promise<string[]> {
    const client = clientOf(tx);
    const idsOf = (...kinds: AccessEntry['kind'][]): string[] =>
      entries.filter(({ kind }) => kinds.includes(kind)).map(({ id }) => id);
    const data = { revokedAt: at };
    const where = (kind: AccessEntry['kind']) => ({ id: { in: idsOf(kind) }, revokedAt: null });
    await client.roleBinding.deleteMany({ where: { id: { in: idsOf('person') } } });
    await client.invitation.updateMany({ where: { ...where('invitation'), acceptedAt: null }, data });
    await client.providerJoinToken.updateMany({ where: where('provider-join-token'), data });
    await client.machineJoinToken.updateMany({ where: where('machine-join-token'), data });
    const ended = await client.apiToken.updateManyAndReturn({
      where: {
        revokedAt: null,
        OR: [
          { name: { in: idsOf('token', 'login') } },
          { bindingIds: { hasSome: idsOf('person') }, expiresAt: { gt: at } },
        ],
      },
      data,
      select: { id: true },
    });
    return ended.map(({ id }) => id);
  }

  async noteAdminRevoked(tx: TenantTx, at: Date): Promise<void> {
    await clientOf(tx).tenant.updateMany({ where: { id: tx.tenantId }, data: { adminRevokedAt: at } });
  }
}
