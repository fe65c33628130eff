import { clusterKeyOf, type AffiliateRepository } from '../../gateways/discovery/affiliate.repository';
import { Discovery, type Affiliate } from '../../reconcile/ports/discovery';
import { openAffiliateRecord } from './affiliate-record';

/** Reads the built-in service's records from the database, so workers need no route to its external URL. */
export class StoredDiscovery extends Discovery {
  constructor(private readonly affiliates: AffiliateRepository) {
    super();
  }

  async list(discoveryClusterId: string, secret: string): Promise<readonly Affiliate[]> {
    const records = await this.affiliates.list(clusterKeyOf(discoveryClusterId));
    return records.map(({ id, data }) => ({ id, nodeId: id, ...openAffiliateRecord(data, secret) }));
  }

  delete(discoveryClusterId: string, affiliateId: string): Promise<void> {
    return this.affiliates.delete(clusterKeyOf(discoveryClusterId), affiliateId);
  }
}
