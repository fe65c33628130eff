import { Injectable } from '@nestjs/common';
import { takeInventory, type Inventory } from '../../../domain/standbys/plan-pools';
import { Config } from '../../../platform/config/config';
import { CreationDefaults } from '../creation-defaults';
import { StandbyRepository, type PoolRow } from './standby.repository';

/** Reads all standbys, and judges them by the installation's current settings. */
@Injectable()
export class StandbyInventory {
  constructor(
    private readonly config: Config,
    private readonly defaults: CreationDefaults,
    private readonly repository: StandbyRepository,
  ) {}

  async take(pools: readonly PoolRow[]): Promise<Inventory<PoolRow>> {
    const { EMBEDDED_DISCOVERY_URL, CLUSTER_DOMAIN: clusterDomain } = this.config.values;
    const embeddedDiscovery = EMBEDDED_DISCOVERY_URL !== undefined;
    const settings = { ...(await this.defaults.read(true)), embeddedDiscovery, clusterDomain };
    return takeInventory(pools, await this.repository.listStandbys(), settings, new Date());
  }
}
