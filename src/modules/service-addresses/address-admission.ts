import { Injectable } from '@nestjs/common';
import { currentReach } from '../../database/cluster-reach';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import {
  NO_ADDRESSES,
  planAddresses,
  wantedAddresses,
  type AddressChange,
  type AddressPlan,
} from '../../domain/service-addresses/plan-addresses';
import { DomainError } from '../../domain/shared/errors';
import { ServiceAddressRepository } from './service-address.repository';
import { lockQuota } from '../../database/quota-lock';

type Change = Pick<AddressChange, 'spec' | 'existing'>;

/** Throws SERVICE_ADDRESSES_UNAVAILABLE. */
export function refuseShortage({ shortage, violations }: AddressPlan): void {
  const reason = shortage ?? violations[0]?.reason;
  if (reason !== undefined) {
    throw new DomainError('refused', 'SERVICE_ADDRESSES_UNAVAILABLE', reason);
  }
}

/** Assigns and releases a cluster's service addresses in the transaction of its sync. */
@Injectable()
export class AddressAdmission {
  constructor(private readonly repository: ServiceAddressRepository) {}

  /** Plans the change, but reserves nothing. */
  async check(tenantId: string, { spec, existing }: Change): Promise<AddressPlan> {
    return wantedAddresses(spec) + wantedAddresses(existing?.spec) === 0
      ? NO_ADDRESSES
      : planAddresses(
          { tenantId, spec, existing, granted: currentReach()?.granted },
          await this.repository.facts(tenantId),
        );
  }

  /** Carries out the plan. New addresses are chosen again under the range's lock, because another sync may have taken them. */
  async admit(tx: TenantTx, clusterId: string, { spec, existing }: Change, plan: AddressPlan): Promise<void> {
    const { providerId, added, released } = plan;
    if (added.length + released.length === 0) {
      return;
    }
    // Every sync takes these two locks in this order.
    await lockQuota(tx);
    if (providerId === undefined || added.length === 0) {
      return this.repository.release(tx, released);
    }
    const { tenantId } = tx;
    const revision = await this.repository.lock(tx, providerId);
    const facts = await this.repository.facts(tenantId);
    const providers = facts.providers.filter(({ id }) => id === providerId);
    const final = planAddresses(
      { tenantId, spec, existing, granted: currentReach()?.granted },
      { ...facts, providers },
    );
    refuseShortage(final);
    await this.repository.assign(tx, final.added, {
      providerId,
      clusterId,
      clusterName: spec.name,
      revision,
    });
  }
}
