import type { ChosenSize, SizeTier } from '../../domain/tiers/size-tiers';
import { DomainError } from '../../domain/shared/errors';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface SizeRow extends SizeTier {
  readonly retired: boolean;
  /** Starts at 1. */
  readonly version: number;
}

/** The number of clusters with one size and the same resources. */
export interface SizeUse {
  readonly chosen: ChosenSize;
  readonly clusters: number;
}

/** Sizes belong to the platform tenant, and every tenant's templates name them, so reads work across tenants. */
export abstract class SizeRepository {
  /** All sizes from small to large, including built-in and retired ones. */
  abstract list(): Promise<readonly SizeRow[]>;
  abstract countUses(): Promise<readonly SizeUse[]>;
  /** Locks this size name until the transaction ends, even if no such size exists. */
  abstract lock(tx: TenantTx, name: string): Promise<SizeRow | undefined>;
  abstract put(tx: TenantTx, size: SizeRow): Promise<void>;
}

export function existingSize(size: SizeRow | undefined, name: string): SizeRow {
  if (size === undefined) {
    throw new DomainError('not-found', 'TIER_NOT_FOUND', `size tier ${name} not found`);
  }
  return size;
}
