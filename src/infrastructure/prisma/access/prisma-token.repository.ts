import { DomainError } from '../../../domain/shared/errors';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import {
  TokenRepository,
  type NewSecret,
  type NewToken,
  type TokenRow,
} from '../../../modules/tenancy/token.repository';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { newId } from '../../../platform/ids';
import { clientOf } from '../prisma-tenant-unit-of-work';
import { translateUnique } from '../translate-unique';

export class PrismaTokenRepository extends TokenRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<TokenRow>> {
    const rows = await clientOf(tx).apiToken.findMany({
      where: after === undefined ? {} : { name: { gt: after[0] ?? '' } },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    return cutPage(rows as unknown as TokenRow[], size, (row) => [row.name]);
  }

  async findById(tx: TenantTx, id: string): Promise<TokenRow | undefined> {
    return (
      ((await clientOf(tx).apiToken.findUnique({ where: { id } })) as unknown as TokenRow | null) ?? undefined
    );
  }

  async find(tx: TenantTx, name: string): Promise<TokenRow | undefined> {
    const row = await clientOf(tx).apiToken.findFirst({ where: { name } });
    return (row as unknown as TokenRow | null) ?? undefined;
  }

  async hasAdmin(tx: TenantTx): Promise<boolean> {
    const inForce = { revokedAt: null, OR: [{ expiresAt: null }, { expiresAt: { gt: new Date() } }] };
    const { apiToken, roleBinding } = clientOf(tx);
    const where = { role: 'admin' };
    return (
      (await apiToken.count({ where: { ...where, ...inForce } })) > 0 ||
      (await roleBinding.count({ where })) > 0
    );
  }

  async create(tx: TenantTx, token: NewToken): Promise<TokenRow> {
    const { clusters, ...rest } = token;
    const named = clusters?.map(({ id, name }) => ({ id, name }));
    const data = { id: newId(), tenantId: tx.tenantId, ...rest, ...(named && { clusters: named }) };
    const write = clientOf(tx).apiToken.create({ data });
    const taken = () =>
      new DomainError('already-exists', 'TOKEN_NAME_TAKEN', `a token named ${token.name} already exists`);
    // The token's ID is derived from the login code, so a duplicate ID means the code was already used.
    const used = () => new DomainError('unauthenticated', 'LOGIN_FAILED', '');
    return (await translateUnique(write, {
      api_tokens_tenant_id_name_key: token.subject === undefined ? taken : used,
      api_tokens_pkey: used,
    })) as unknown as TokenRow;
  }

  async rotate(
    tx: TenantTx,
    name: string,
    { hash, formerUntil }: NewSecret,
    at: Date,
  ): Promise<TokenRow | undefined> {
    const client = clientOf(tx);
    const alive = { revokedAt: null, subject: null, OR: [{ expiresAt: null }, { expiresAt: { gt: at } }] };
    const found = await client.apiToken.findFirst({ where: { name, ...alive } });
    if (found === null) {
      return undefined;
    }
    const former = { formerHash: formerUntil === null ? null : found.hash, formerUntil };
    // Match on the token's old hash, so that the second of two concurrent rotations updates nothing.
    const [row] = await client.apiToken.updateManyAndReturn({
      where: { id: found.id, hash: found.hash, revokedAt: null },
      data: { hash, ...former },
    });
    return row as unknown as TokenRow | undefined;
  }

  async revoke(tx: TenantTx, name: string, at: Date): Promise<{ id: string; changed: boolean } | undefined> {
    const client = clientOf(tx);
    const found = await client.apiToken.findFirst({ where: { name }, select: { id: true } });
    if (found === null) {
      return undefined;
    }
    const { count } = await client.apiToken.updateMany({
      where: { id: found.id, revokedAt: null },
      data: { revokedAt: at },
    });
    return { id: found.id, changed: count > 0 };
  }
}
