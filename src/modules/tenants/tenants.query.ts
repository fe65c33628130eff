import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { decideAccess } from '../../domain/access/decide-access';
import type { Principal } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import type { Page, PageRequest } from '../../platform/http/paging';
import {
  TenantRepository,
  type ClusterCounts,
  type TenantFilter,
  type TenantRow,
} from '../access/tenant.repository';
import { TokenRepository } from '../tenancy/token.repository';
import { isGuest } from '../../domain/access/roles';

export interface ListedTenant extends TenantRow {
  /** Only for callers who may view the fleet. */
  readonly clusters?: ClusterCounts;
  readonly hasAdmin?: boolean;
}

const NO_CLUSTERS: ClusterCounts = { total: 0, atRisk: 0, unavailable: 0, restoring: 0, unknown: 0 };

export class ListTenants extends Query<Page<ListedTenant>> {
  constructor(
    readonly principal: Principal,
    readonly page: PageRequest,
    readonly input: Omit<TenantFilter, 'name'>,
  ) {
    super();
  }
}

@QueryHandler(ListTenants)
export class ListTenantsHandler implements IQueryHandler<ListTenants> {
  constructor(private readonly tenants: TenantRepository) {}

  async execute({ principal, page, input }: ListTenants): Promise<Page<ListedTenant>> {
    if (principal.isPlatform) {
      const found = await this.tenants.list(page, input);
      const access = { resource: 'fleet', verb: 'get' } as const;
      if (decideAccess({ role: principal.role, ownTenant: true, access }) !== 'allowed') {
        return found;
      }
      const counts = await this.tenants.countClusters(found.items.map(({ id }) => id));
      return {
        ...found,
        items: found.items.map((one) => ({ ...one, clusters: counts.get(one.id) ?? NO_CLUSTERS })),
      };
    }
    if (isGuest(principal.role) && input.labelSelector !== undefined) {
      throw new DomainError('forbidden', 'FORBIDDEN', "a guest may not read its tenant's labels");
    }
    return this.tenants.list(page, { ...input, name: principal.tenantName });
  }
}

export class GetTenant extends Query<ListedTenant> {
  constructor(
    readonly name: string,
    /** Also finds out whether the tenant has an admin. */
    readonly withAdmin = false,
  ) {
    super();
  }
}

@QueryHandler(GetTenant)
export class GetTenantHandler implements IQueryHandler<GetTenant> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tenants: TenantRepository,
    private readonly tokens: TokenRepository,
  ) {}

  async execute({ name, withAdmin }: GetTenant): Promise<ListedTenant> {
    const found = await this.tenants.find(name);
    if (found === undefined) {
      throw new DomainError('not-found', 'TENANT_NOT_FOUND', `there is no tenant ${name}`);
    }
    return withAdmin
      ? { ...found, hasAdmin: await this.work.run(found.id, (tx) => this.tokens.hasAdmin(tx)) }
      : found;
  }
}
