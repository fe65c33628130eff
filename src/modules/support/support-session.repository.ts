import { Injectable } from '@nestjs/common';
import { applyStaffToken, type StaffToken } from '../../domain/access/apply-staff-token';
import { endWithSecret, originOf, validSecret, type TokenSecrets } from '../../domain/access/token-secrets';
import { TOKEN_SECRETS } from '../../database/token-secrets';
import type { SupportSession } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface Elevation {
  /** The IDs of the clusters that the elevation covers. */
  readonly clusters: readonly string[];
  readonly by: string;
  /** The time of the elevation, in ISO 8601. */
  readonly at: string;
  readonly reason: string;
}

export interface SupportSessionRow {
  readonly id: string;
  readonly staff: string;
  readonly staffTenantId: string;
  readonly reason: string;
  readonly clusters: readonly { readonly id: string; readonly name: string }[];
  readonly elevation: Elevation | null;
  readonly openedAt: Date;
  readonly expiresAt: Date;
  readonly endedAt: Date | null;
  readonly endedBy: string | null;
}

export interface NewSupportSession extends Pick<
  SupportSessionRow,
  'staff' | 'staffTenantId' | 'reason' | 'clusters' | 'openedAt' | 'expiresAt'
> {
  readonly staffTokenId: string;
  readonly staffSecretId: string;
  readonly hash: Uint8Array<ArrayBuffer>;
}

export interface ConsentRow {
  readonly until: Date | null;
  readonly by: string;
  readonly at: Date;
}

interface StaffTokenRow {
  readonly id: string;
  readonly name: string;
  readonly expiresAt: Date | null;
  readonly revokedAt: Date | null;
  readonly rotatedAt: Date | null;
  readonly secrets: TokenSecrets;
}

function staffTokenOf(session: SupportSession, tokens: readonly StaffTokenRow[]): StaffToken {
  const own = tokens.find(({ id }) => id === session.staffTokenId);
  if (own === undefined) {
    return { expiresAt: null, endedAt: tokens.find(({ name }) => name === session.staff)?.rotatedAt ?? null };
  }
  // As of the session's start, so that a grace period that is over shows as the session's expiry.
  const { staffSecretId, openedAt } = session;
  const secret = validSecret(own.secrets, originOf(staffSecretId, openedAt), openedAt.getTime());
  return secret === undefined
    ? { expiresAt: own.expiresAt, endedAt: own.rotatedAt }
    : { expiresAt: endWithSecret(own.expiresAt, secret), endedAt: own.revokedAt };
}

const rowOf = (row: SupportSession): SupportSessionRow => row as unknown as SupportSessionRow;

@Injectable()
export class SupportSessionRepository {
  constructor(private readonly system: SystemPrisma) {}

  /** Lists support sessions, newest first. */
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<SupportSessionRow>> {
    const rows = await clientOf(tx).supportSession.findMany({
      orderBy: [{ openedAt: 'desc' }, { id: 'desc' }],
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    return cutPage(await this.withStaffTokens(rows), size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<SupportSessionRow | undefined> {
    const row = await clientOf(tx).supportSession.findUnique({ where: { id } });
    return row === null ? undefined : this.withStaffToken(row);
  }

  async open(tx: TenantTx, session: NewSupportSession): Promise<SupportSessionRow> {
    const clusters = session.clusters.map(({ id, name }) => ({ id, name }));
    const data = { ...session, clusters, id: newId(), tenantId: tx.tenantId };
    return this.withStaffToken(await clientOf(tx).supportSession.create({ data }));
  }

  async elevate(tx: TenantTx, id: string, elevation: Elevation): Promise<SupportSessionRow> {
    const data = { elevation: { ...elevation, clusters: [...elevation.clusters] } };
    return this.withStaffToken(await clientOf(tx).supportSession.update({ where: { id }, data }));
  }

  /** Ends the open session `id`, or all open sessions if it is omitted. */
  async end(
    tx: TenantTx,
    { by, at }: { readonly by: string; readonly at: Date },
    id?: string,
  ): Promise<readonly SupportSessionRow[]> {
    const rows = await clientOf(tx).supportSession.updateManyAndReturn({
      where: { ...(id === undefined ? {} : { id }), endedAt: null, expiresAt: { gt: at } },
      data: { endedAt: at, endedBy: by },
    });
    return rows.map(rowOf);
  }

  async consent(tx: TenantTx): Promise<ConsentRow | undefined> {
    return (await clientOf(tx).supportConsent.findUnique({ where: { tenantId: tx.tenantId } })) ?? undefined;
  }

  /** Reads and locks the consent, so that a concurrent revocation sees the new session. */
  async holdConsent(tx: TenantTx): Promise<ConsentRow | undefined> {
    await clientOf(tx).$queryRaw`
      SELECT tenant_id FROM support_consents WHERE tenant_id = ${tx.tenantId}::uuid FOR SHARE`;
    return this.consent(tx);
  }

  async writeConsent(tx: TenantTx, consent: ConsentRow | undefined): Promise<void> {
    const { supportConsent } = clientOf(tx);
    const { tenantId } = tx;
    await (consent === undefined
      ? supportConsent.deleteMany({ where: { tenantId } })
      : supportConsent.upsert({ where: { tenantId }, create: { tenantId, ...consent }, update: consent }));
  }

  private async withStaffToken(session: SupportSession): Promise<SupportSessionRow> {
    return (await this.withStaffTokens([session]))[0] as SupportSessionRow;
  }

  /**
   * The tokens are the platform tenant's. A reissue or a new role changes a token's ID and keeps its name, and the time of
   * its latest change is then the best that is known. A login that expired long ago has no record.
   */
  private async withStaffTokens(sessions: readonly SupportSession[]): Promise<SupportSessionRow[]> {
    const tokens = await this.system.$queryRaw<StaffTokenRow[]>`
      SELECT id::text, name, expires_at AS "expiresAt", revoked_at AS "revokedAt", rotated_at AS "rotatedAt",
             ${TOKEN_SECRETS} AS secrets
      FROM api_tokens k WHERE id = ANY (${sessions.map((one) => one.staffTokenId)}::uuid[])
        OR (tenant_id = ANY (${sessions.map((one) => one.staffTenantId)}::uuid[])
            AND name = ANY (${sessions.map((one) => one.staff)}::text[]))`;
    return sessions.map((session) => ({
      ...rowOf(session),
      ...applyStaffToken(session, staffTokenOf(session, tokens)),
    }));
  }
}
