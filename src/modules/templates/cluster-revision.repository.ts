import type { ClusterSpec } from '../../domain/cluster/cluster-spec';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import type { ClusterRow } from '../clusters/cluster.repository';

export const REVISIONS_KEPT = 20;

/** An earlier spec of a cluster. */
export interface ClusterRevision {
  readonly generation: number;
  readonly until: Date;
  /** The user or token that replaced this revision of the cluster's spec. */
  readonly changedBy: string;
}

export abstract class ClusterRevisionRepository {
  /** Lists a cluster's revisions, newest first. */
  abstract list(tx: TenantTx, clusterId: string): Promise<readonly ClusterRevision[]>;
  abstract find(tx: TenantTx, clusterId: string, generation: number): Promise<ClusterSpec | undefined>;
  /** Saves a cluster's spec as a revision before it changes, and drops the oldest revision if there are too many. */
  abstract keep(tx: TenantTx, cluster: ClusterRow, changedBy: string): Promise<void>;
}
