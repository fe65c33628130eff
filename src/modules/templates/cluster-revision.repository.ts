import type { ClusterSpec } from '../../domain/cluster/cluster-spec';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import type { ClusterRow } from '../clusters/cluster.repository';

export const REVISIONS_KEPT = 20;

/** An earlier spec of a cluster. */
export interface ClusterRevision {
  readonly generation: number;
  readonly until: Date;
  /** Who replaced this revision. */
  readonly changedBy: string;
}

export abstract class ClusterRevisionRepository {
  /** Lists a cluster's revisions, newest first. */
  abstract list(tx: TenantTx, clusterId: string): Promise<readonly ClusterRevision[]>;
  abstract find(tx: TenantTx, clusterId: string, generation: number): Promise<ClusterSpec | undefined>;
  /** Saves the current spec before a change, and drops the oldest revision over the limit. */
  abstract keep(tx: TenantTx, cluster: ClusterRow, changedBy: string): Promise<void>;
}
