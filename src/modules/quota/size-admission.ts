import { Injectable } from '@nestjs/common';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { admitSize, formerSizesAfterResize, limitOfSize } from '../../domain/quota/size-quotas';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { SizeQuotaRepository } from './size-quota.repository';
import { lockQuota } from '../../database/quota-lock';

interface SizeChange {
  readonly spec: ClusterSpec;
  readonly existing: { readonly id: string; readonly spec: ClusterSpec } | undefined;
}

const sizeOf = ({ controlPlane: { source } }: ClusterSpec): string | undefined =>
  source.kind === 'managed' ? source.size : undefined;

/** Undefined unless the sync creates or resizes a managed control plane. No other change is limited. */
function newSizeOf({ spec, existing }: SizeChange): string | undefined {
  return existing !== undefined && sizeOf(existing.spec) === sizeOf(spec) ? undefined : sizeOf(spec);
}

/** Checks a sync against the tenant's quota of each control-plane size. */
@Injectable()
export class SizeAdmission {
  constructor(private readonly repository: SizeQuotaRepository) {}

  /** Checks that the quota has room, but reserves none. Throws QUOTA_EXCEEDED. */
  async check(tenantId: string, change: SizeChange): Promise<void> {
    const size = newSizeOf(change);
    if (size === undefined) {
      return;
    }
    const { limit } = limitOfSize(await this.repository.terms(tenantId), size);
    if (limit !== null) {
      admitSize({ cluster: change.spec.name, size }, limit, await this.repository.holdings(tenantId));
    }
  }

  /** Checks again once the sync is written, and records a resize. The tenant's other syncs wait until it ends. */
  async admit(tx: TenantTx, change: SizeChange): Promise<void> {
    const size = newSizeOf(change);
    if (size === undefined) {
      return;
    }
    await lockQuota(tx);
    await this.check(tx.tenantId, change);
    if (change.existing === undefined) {
      return;
    }
    const holdings = await this.repository.holdings(tx.tenantId);
    const before = holdings.find(({ cluster }) => cluster === change.spec.name);
    const former = before === undefined ? [] : formerSizesAfterResize(before, size, new Date());
    await this.repository.setFormerSizes(tx, change.existing.id, former);
  }
}
