import { Injectable } from '@nestjs/common';
import type { InvitationMethod, InvitationTimes } from '../../domain/access/invitation';
import type { ScopedRole } from '../../domain/access/change-role';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { isUuid } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface InvitationRow extends InvitationTimes, ScopedRole {
  readonly id: string;
  readonly tenantId: string;
  readonly name: string;
  /** How long the role lasts from the acceptance; null for ever. */
  readonly accessSeconds: number | null;
  readonly method: InvitationMethod;
  /** An operator created it for the tenant's first admin. */
  readonly firstAdmin: boolean;
  readonly createdBy: string;
  readonly createdAt: Date;
}

export interface NewInvitation extends Pick<
  InvitationRow,
  'name' | 'role' | 'clusters' | 'accessSeconds' | 'method' | 'firstAdmin' | 'createdBy' | 'expiresAt'
> {
  readonly hash: Uint8Array<ArrayBuffer>;
  /** Which secret of the creator's token asked for it. */
  readonly secretId: string;
}

const omit = { hash: true } as const;
const UNUSED = { acceptedAt: null, revokedAt: null };

/** How release 0.9.0 stores the hash of an invitation with limits. Those last 30 days at most. */
const limitedHash = (hash: Uint8Array): Uint8Array<ArrayBuffer> => Uint8Array.of(...hash, 1);

@Injectable()
export class InvitationRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Finds the tenant of an invitation's secret. This lookup crosses tenants, because the link names none. */
  async locate(hash: Uint8Array<ArrayBuffer>): Promise<Pick<InvitationRow, 'id' | 'tenantId'> | undefined> {
    const where = { hash: { in: [hash, limitedHash(hash)] } };
    return (
      (await this.prisma.invitation.findFirst({ where, select: { id: true, tenantId: true } })) ?? undefined
    );
  }

  /** Newest first. */
  async list(
    tx: TenantTx,
    { size, after }: PageRequest,
    onlyFirstAdmin: boolean,
  ): Promise<Page<InvitationRow>> {
    const rows = await clientOf(tx).invitation.findMany({
      where: {
        ...(onlyFirstAdmin && { firstAdmin: true }),
        ...(after?.[0] !== undefined && { id: { lt: after[0] } }),
      },
      orderBy: { id: 'desc' },
      take: size + 1,
      omit,
    });
    return cutPage(rows as unknown as InvitationRow[], size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<InvitationRow | undefined> {
    const row = isUuid(id) ? await clientOf(tx).invitation.findUnique({ where: { id }, omit }) : null;
    return (row as unknown as InvitationRow | null) ?? undefined;
  }

  countOpen(tx: TenantTx, now: Date): Promise<number> {
    return clientOf(tx).invitation.count({ where: { ...UNUSED, expiresAt: { gt: now } } });
  }

  /** The names of all API tokens, also ended ones, and those that open invitations will give to theirs. */
  async takenTokenNames(tx: TenantTx, now: Date): Promise<Set<string>> {
    const { apiToken, invitation } = clientOf(tx);
    const select = { name: true } as const;
    const tokens = await apiToken.findMany({ where: { subject: null }, select });
    const open = await invitation.findMany({
      where: { ...UNUSED, method: 'token', expiresAt: { gt: now } },
      select,
    });
    return new Set([...tokens, ...open].map(({ name }) => name));
  }

  async create(tx: TenantTx, invitation: NewInvitation): Promise<InvitationRow> {
    const { clusters, ...rest } = invitation;
    const named = clusters?.map(({ id, name }) => ({ id, name }));
    const data = { ...rest, id: newId(), tenantId: tx.tenantId, ...(named && { clusters: named }) };
    return (await clientOf(tx).invitation.create({ data, omit })) as unknown as InvitationRow;
  }

  /** Returns false if it was accepted or revoked before. */
  async close(
    tx: TenantTx,
    id: string,
    data: { readonly acceptedAt: Date } | { readonly revokedAt: Date },
  ): Promise<boolean> {
    return (await clientOf(tx).invitation.updateMany({ where: { id, ...UNUSED }, data })).count > 0;
  }
}
