import type { ClusterSpec } from '../../domain/cluster/cluster-spec';
import type { PoolTarget, ProviderLoad } from '../../domain/standbys/plan-pools';
import type { Standby } from '../../domain/standbys/standby';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

/** What an operator chose for a pool. An empty version follows the default for new clusters. */
export interface PoolKey {
  readonly size: string;
  readonly provider: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

export interface PoolRow extends PoolKey, PoolTarget {
  readonly hits: number;
  readonly misses: number;
}

/** Pools belong to the platform tenant and standbys to the standby tenant, so methods without a `tx` work across tenants. */
export abstract class StandbyRepository {
  abstract listPools(): Promise<readonly PoolRow[]>;
  abstract putPool(tx: TenantTx, key: PoolKey, count: number, spec: ClusterSpec): Promise<void>;
  /** False if there is no such pool. */
  abstract removePool(tx: TenantTx, key: PoolKey): Promise<boolean>;
  abstract updateTarget(poolId: string, target: Pick<PoolTarget, 'spec' | 'problem'>): Promise<void>;
  abstract countSync(poolId: string, outcome: 'hits' | 'misses'): Promise<void>;

  /** Creates the standby tenant unless it exists. */
  abstract ensureTenant(): Promise<void>;
  /** Oldest first. */
  abstract listStandbys(): Promise<readonly Standby[]>;
  abstract listLoads(): Promise<readonly ProviderLoad[]>;
  /** Lets a new standby be claimed for as long as the journal's timeline lasts. */
  abstract admit(name: string): Promise<void>;
  /** Puts a standby on hold, as a platform restore does, and takes it out of its pool for good. */
  abstract hold(id: string): Promise<void>;
  /** Whether a change has waited for the journal for longer than a working backup store takes. */
  abstract isJournalBehind(): Promise<boolean>;
  /** Moves one of the candidates to the transaction's tenant, and returns its ID. Undefined if all are taken. */
  abstract claim(tx: TenantTx, candidates: readonly string[], name: string): Promise<string | undefined>;
}
