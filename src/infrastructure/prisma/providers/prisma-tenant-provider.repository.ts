import { DomainError } from '../../../domain/shared/errors';
import {
  TenantProviderRepository,
  type AgentRow,
  type JoinTokenRow,
  type NewProvider,
  type ProviderRow,
} from '../../../modules/providers/tenant-provider.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { isUuid } from '../../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { newId } from '../../../platform/ids';
import { clientOf } from '../prisma-tenant-unit-of-work';
import { translateUnique } from '../translate-unique';

export class PrismaTenantProviderRepository extends TenantProviderRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<ProviderRow>> {
    const rows = await clientOf(tx).provider.findMany({
      where: after === undefined ? {} : { name: { gt: after[0] ?? '' } },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    return cutPage(rows, size, (row) => [row.name]);
  }

  async find(tx: TenantTx, name: string): Promise<ProviderRow | undefined> {
    return (await clientOf(tx).provider.findFirst({ where: { name } })) ?? undefined;
  }

  async findById(tx: TenantTx, id: string): Promise<ProviderRow | undefined> {
    return (await clientOf(tx).provider.findUnique({ where: { id } })) ?? undefined;
  }

  async create(tx: TenantTx, provider: NewProvider): Promise<ProviderRow> {
    const write = clientOf(tx).provider.create({ data: { id: newId(), tenantId: tx.tenantId, ...provider } });
    return translateUnique(write, {
      providers_tenant_id_name_key: () =>
        new DomainError('already-exists', 'PROVIDER_NAME_TAKEN', `provider ${provider.name} already exists`),
      providers_alias_key: () =>
        new DomainError(
          'already-exists',
          'PROVIDER_ALIAS_TAKEN',
          `the alias ${provider.alias ?? ''} is taken`,
        ),
    });
  }

  async listAgents(tx: TenantTx, providerId: string): Promise<readonly AgentRow[]> {
    return clientOf(tx).providerAgent.findMany({ where: { providerId }, orderBy: { name: 'asc' } });
  }

  async revokeAgent(tx: TenantTx, providerId: string, name: string, revokedAt: Date): Promise<boolean> {
    const where = { providerId, name, revokedAt: null };
    return (await clientOf(tx).providerAgent.updateMany({ where, data: { revokedAt } })).count > 0;
  }

  async addJoinToken(
    tx: TenantTx,
    providerId: string,
    hash: Uint8Array<ArrayBuffer>,
    expiresAt: Date,
  ): Promise<JoinTokenRow> {
    return clientOf(tx).providerJoinToken.create({
      data: { id: newId(), tenantId: tx.tenantId, providerId, hash, expiresAt },
    });
  }

  async listJoinTokens(
    tx: TenantTx,
    providerId: string,
    { size, after }: PageRequest,
  ): Promise<Page<JoinTokenRow>> {
    const rows = await clientOf(tx).providerJoinToken.findMany({
      where: { providerId, ...(after?.[0] !== undefined && { id: { lt: after[0] } }) },
      orderBy: { id: 'desc' },
      take: size + 1,
    });
    return cutPage(rows, size, (row) => [row.id]);
  }

  async revokeJoinToken(
    tx: TenantTx,
    providerId: string,
    id: string,
    revokedAt: Date,
  ): Promise<{ changed: boolean } | undefined> {
    const tokens = clientOf(tx).providerJoinToken;
    if (!isUuid(id) || (await tokens.count({ where: { id, providerId } })) === 0) {
      return undefined;
    }
    const { count } = await tokens.updateMany({ where: { id, revokedAt: null }, data: { revokedAt } });
    return { changed: count > 0 };
  }
}
