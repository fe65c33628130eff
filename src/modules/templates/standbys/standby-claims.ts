import { Injectable } from '@nestjs/common';
import { isManaged, type ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { describeOffer, offerStandby, type StandbyOffer } from '../../../domain/standbys/offer-standby';
import { STANDBY_TENANT_ID } from '../../../domain/standbys/standby';
import type { ClusterRow } from '../../clusters/cluster-rows';
import { ClusterRepository, type SpecWrite } from '../../clusters/cluster.repository';
import type { SyncPreview } from '../preview-sync';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import { StandbyInventory } from './standby-inventory';
import { StandbyRepository } from './standby.repository';

/** Gives a new cluster a standby control plane, if one fits its template. */
@Injectable()
export class StandbyClaims {
  constructor(
    private readonly repository: StandbyRepository,
    private readonly inventory: StandbyInventory,
    private readonly clusters: ClusterRepository,
  ) {}

  /** Undefined if the cluster must be created in the ordinary way. */
  async claim(tx: TenantTx, write: SpecWrite): Promise<ClusterRow | undefined> {
    const offer = tx.tenantId === STANDBY_TENANT_ID ? undefined : await this.offer(write.spec);
    if (offer?.poolId === undefined) {
      return undefined;
    }
    const id = await this.repository.claim(tx, offer.candidates, write.spec.name);
    this.repository.countSync(tx, offer.poolId, id === undefined ? 'misses' : 'hits');
    return id === undefined ? undefined : this.clusters.update(tx, id, { ...write, upgradeHold: null });
  }

  /** Adds to the preview of a creation whether the sync would claim a standby. */
  async explain<P extends Pick<SyncPreview, 'plan' | 'consequences'>>(preview: P): Promise<P> {
    const {
      plan,
      consequences: [controlPlane, ...workers],
    } = preview;
    const standby = plan?.action === 'create' ? await this.offer(plan.spec) : undefined;
    if (plan === undefined || standby === undefined || controlPlane === undefined) {
      return preview;
    }
    const what = describeOffer(standby, controlPlane.what);
    return { ...preview, plan: { ...plan, standby }, consequences: [{ ...controlPlane, what }, ...workers] };
  }

  private async offer(spec: ClusterSpec): Promise<StandbyOffer | undefined> {
    const pools = isManaged(spec) ? await this.repository.listPools() : [];
    const offer = pools.length === 0 ? undefined : offerStandby(await this.inventory.take(pools), spec);
    // A claim that the journal lacks would be lost with the database, and the tenant's cluster with it.
    return offer !== undefined && (await this.repository.isJournalBehind())
      ? { ...offer, candidates: [] }
      : offer;
  }
}
