import { Injectable } from '@nestjs/common';
import type { GrantTerms } from '../../domain/access/change-role';
import type { Binding } from '../../domain/access/choose-binding';
import { nameIn, type NamedPerson } from '../../domain/access/person';
import { ROLE_BOUND } from '../../domain/notifications/role-bound';
import { DomainError } from '../../domain/shared/errors';
import { Prisma } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { translateUnique } from '../../database/prisma/translate-unique';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface RoleBindingRow extends Binding {
  readonly id: string;
  readonly personal: boolean;
  readonly subject: string | null;
  readonly address: string | null;
  readonly createdBy: string;
  readonly createdAt: Date;
}

export interface BindingInForce extends Binding {
  readonly id: string;
}

/**
 * Selects what a row of `role_bindings b` currently grants. A binding to a deleted cluster grants nothing: neither a
 * later cluster of the same name, nor the whole tenant. One that has ended is left without clusters too.
 */
export const BINDING_IN_FORCE = Prisma.sql`b.id, b.issuer, b."group", b.personal, b.subject, b.address, b.role, b.preview,
  b.expires_at AS "expiresAt", CASE WHEN b.expires_at <= now() THEN '[]' WHEN b.clusters IS NOT NULL THEN (
  SELECT coalesce(jsonb_agg(named), '[]') FROM jsonb_array_elements(b.clusters) named
  WHERE named->>'name' LIKE '%*'
    OR EXISTS (SELECT FROM clusters c WHERE c.id = (named->>'id')::uuid AND c.tenant_id = b.tenant_id)) END AS clusters`;

@Injectable()
export class RoleBindingRepository {
  /** Not paginated: a tenant has at most a few hundred bindings. */
  async list(tx: TenantTx): Promise<readonly RoleBindingRow[]> {
    const orderBy = [{ issuer: 'asc' as const }, { group: 'asc' as const }];
    return (await clientOf(tx).roleBinding.findMany({ orderBy })) as unknown as RoleBindingRow[];
  }

  async find(tx: TenantTx, id: string): Promise<RoleBindingRow | undefined> {
    const row = await clientOf(tx).roleBinding.findUnique({ where: { id } });
    return (row as unknown as RoleBindingRow | null) ?? undefined;
  }

  /** Returns the bindings that still exist, with their existing clusters. */
  inForce(tx: TenantTx, ids: readonly string[]): Promise<readonly BindingInForce[]> {
    return clientOf(tx).$queryRaw<BindingInForce[]>`
      SELECT ${BINDING_IN_FORCE} FROM role_bindings b WHERE b.id = ANY (${[...ids]}::uuid[])`;
  }

  /** Replaces a binding that has ended. Throws ROLE_BINDING_EXISTS for any other duplicate. */
  async create(tx: TenantTx, binding: Omit<RoleBindingRow, 'id'>): Promise<RoleBindingRow> {
    const { clusters, ...rest } = binding;
    const { issuer, group } = rest;
    const named = clusters?.map(({ id, name }) => ({ id, name }));
    await clientOf(tx).roleBinding.deleteMany({
      where: { issuer, group, expiresAt: { lte: rest.createdAt } },
    });
    const write = clientOf(tx).roleBinding.create({
      data: { ...rest, id: newId(), tenantId: tx.tenantId, ...(named && { clusters: named }) },
    });
    const exists = () =>
      new DomainError('already-exists', 'ROLE_BINDING_EXISTS', `${issuer}:${group} already has a role`);
    return (await translateUnique(write, {
      role_bindings_tenant_id_issuer_group_key: exists,
    })) as unknown as RoleBindingRow;
  }

  async setRole(
    tx: TenantTx,
    id: string,
    { role, clusters, expiresAt, preview = false }: GrantTerms,
    at: Date,
  ): Promise<RoleBindingRow> {
    const data = {
      role,
      clusters: clusters?.map((cluster) => ({ ...cluster })) ?? Prisma.DbNull,
      expiresAt,
      preview,
      changedAt: at,
    };
    return (await clientOf(tx).roleBinding.update({ where: { id }, data })) as unknown as RoleBindingRow;
  }

  async bind(
    tx: TenantTx,
    id: string,
    data: Pick<RoleBindingRow, 'group' | 'subject' | 'address'>,
  ): Promise<void> {
    await clientOf(tx).roleBinding.update({ where: { id }, data });
  }

  /** Records the event that notifies the tenant of a bound role, and returns its ID. */
  async announceBound(tx: TenantTx, message: string): Promise<string> {
    const id = newId();
    await clientOf(tx).$executeRaw`
      INSERT INTO events (id, tenant_id, type, reason, message)
      VALUES (${id}::uuid, ${tx.tenantId}::uuid, 'Normal', ${ROLE_BOUND}, ${message})`;
    return id;
  }

  async setAddress(tx: TenantTx, id: string, address: string | null): Promise<void> {
    await clientOf(tx).roleBinding.updateMany({ where: { id }, data: { address } });
  }

  /** The issuer's people who have a login or a bound role in the tenant, with the last address that it knows. */
  async knownPeople(tx: TenantTx, issuer: string): Promise<readonly NamedPerson[]> {
    const rows = await clientOf(tx).$queryRaw<{ subject: string; address: string | null }[]>`
      SELECT DISTINCT ON (subject) subject, address FROM (
        SELECT subject, address, created_at AS at FROM api_tokens
        UNION ALL SELECT subject, address, 'infinity' FROM role_bindings
      ) seen WHERE starts_with(subject, ${issuer} || ':') ORDER BY subject, at DESC`;
    return rows.map(({ subject, address }) => ({ name: nameIn(subject), address }));
  }

  async remove(tx: TenantTx, id: string): Promise<void> {
    await clientOf(tx).roleBinding.delete({ where: { id } });
  }

  /** Ends the logins that depend on the binding, and returns their token IDs. */
  async endLogins(tx: TenantTx, id: string, at: Date): Promise<readonly string[]> {
    const ended = await clientOf(tx).apiToken.updateManyAndReturn({
      where: { bindingIds: { has: id }, revokedAt: null, expiresAt: { gt: at } },
      data: { revokedAt: at },
      select: { id: true },
    });
    return ended.map((token) => token.id);
  }
}
