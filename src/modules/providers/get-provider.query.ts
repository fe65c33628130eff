import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { countRange, type RangeUse } from '../../domain/service-addresses/count-range';
import { ServiceAddressRepository } from '../service-addresses/service-address.repository';
import { existingProvider } from './existing-provider';
import {
  TenantProviderRepository,
  type AgentRow,
  type ProviderRow,
  type ProviderWork,
} from './tenant-provider.repository';

export interface ProviderDetails extends ProviderRow, ProviderWork {
  readonly agents: readonly AgentRow[];
  readonly serviceAddresses: RangeUse | null;
}

export class GetProvider extends Query<ProviderDetails> {
  constructor(
    readonly tenantId: string,
    readonly provider: string,
  ) {
    super();
  }
}

@QueryHandler(GetProvider)
export class GetProviderHandler implements IQueryHandler<GetProvider> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
    private readonly addresses: ServiceAddressRepository,
  ) {}

  async execute({ tenantId, provider: name }: GetProvider): Promise<ProviderDetails> {
    const details = await this.work.run(tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      const agents = await this.providers.listAgents(tx, provider.id);
      return { ...provider, ...(await this.providers.workOf(tx, provider.id)), agents };
    });
    const facts = details.hidden ? await this.addresses.facts(tenantId) : undefined;
    return { ...details, serviceAddresses: facts === undefined ? null : countRange(details.id, facts) };
  }
}
