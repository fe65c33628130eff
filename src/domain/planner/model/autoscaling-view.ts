/** The stored state of a cluster's autoscaling. Times are ISO 8601. */

import type { LabelsAndTaints } from '../../kubernetes/labels-and-taints';

/** Why an autoscaled pool is not growing. Stored as `machine_sets.growth_limit`, and written by the autoscaler's calls. */
export interface GrowthLimit {
  readonly reason: 'QuotaExceeded' | 'TenantSuspended' | 'NoCapacity' | 'ProvisioningFailed';
  /** Tenants read it, so it names no provider. */
  readonly message: string;
  /** Set for a provider's failure, which is shown only for a while. */
  readonly failedAt?: string;
}

/** What a worker's Node must have. */
export interface PoolNode {
  readonly name: string;
  readonly pool: string;
  /** Set in an autoscaled pool. A Node that has another ID, or awaits a cloud controller, does not get it. */
  readonly providerId?: string;
  /** The autoscaler must not drain it. */
  readonly isProtected?: boolean;
  /** The keys of the taints that its pool got after its config, so that its kubelet does not register them. */
  readonly newerTaintKeys?: readonly string[];
}

/** When each pool got each of its taints, by pool and by `key=value:Effect`. Null means that all its machines have it. */
export type TaintTimes = Readonly<Partial<Record<string, Readonly<Partial<Record<string, string | null>>>>>>;

export interface WantedNodes {
  readonly nodes: readonly PoolNode[];
  /** By pool. */
  readonly pools: Readonly<Record<string, LabelsAndTaints>>;
  /** The keys of the taints that pools have had. A new Node may have registered with one that has been removed since. */
  readonly taintKeys: readonly string[];
}

export interface SyncedNodes {
  /** The provider IDs that something else gave Nodes of autoscaled pools, by Node. */
  readonly foreignIds: Readonly<Record<string, string>>;
  /** The Nodes whose provider ID is another Node's too, or looks like one of Quorate's. */
  readonly conflicts: readonly string[];
  /** A Node of an autoscaled pool waits for a cloud controller to give it an ID. */
  readonly awaitsIds?: true;
}

/** The latest update of the workers' Nodes. Stored as `clusters.pool_nodes`. Release 0.4.0 wrote no optional field but `failure`. */
export interface PoolNodesRecord extends Partial<SyncedNodes> {
  /** The `fingerprintOf` the machines at that time. */
  readonly fingerprint: string;
  readonly at: string;
  readonly isAutoscaled?: boolean;
  /** An autoscaler holds the leader lease. */
  readonly isRunning: boolean;
  readonly conflicts: readonly string[];
  readonly taintKeys?: readonly string[];
  readonly taintTimes?: TaintTimes;
  readonly failure?: string;
}
