import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { addressesOf } from '../../domain/service-addresses/assignment';
import { metalLbObjects } from '../../domain/service-addresses/metallb-objects';
import { poolsOn, providerOf } from '../../domain/service-addresses/plan-addresses';
import { Config } from '../../platform/config/config';
import { timeOf } from '../../platform/http/names';
import { ClusterRepository } from '../clusters/cluster.repository';
import { existing } from '../clusters/existing-cluster';
import { ServiceAddressRepository } from './service-address.repository';
import type { ServiceAddresses } from './service-addresses.schemas';

export class GetServiceAddresses extends Query<ServiceAddresses> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(GetServiceAddresses)
export class GetServiceAddressesHandler implements IQueryHandler<GetServiceAddresses> {
  constructor(
    private readonly config: Config,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly addresses: ServiceAddressRepository,
  ) {}

  async execute({ tenantId, cluster: name }: GetServiceAddresses): Promise<ServiceAddresses> {
    const { spec, held } = await this.work.run(tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      return {
        spec: cluster.spec,
        held: addressesOf(await this.addresses.ofCluster(tx, cluster.id), cluster.id),
      };
    });
    const provider = providerOf(await this.addresses.providers(tenantId), spec, held);
    const pools = poolsOn(provider, spec).map((pool) => pool.name);
    return {
      items: held.map(({ address, revision, assignedAt }) => ({
        address,
        state: revision <= (provider?.appliedRevision ?? 0n) ? 'Active' : 'Pending',
        assignedAt: timeOf(assignedAt),
      })),
      pools,
      metallb: metalLbObjects(
        held.map(({ address }) => address),
        pools,
      ),
      notice: this.config.values.SERVICE_ADDRESSES_NOTICE ?? null,
    };
  }
}
