import type { MonitorState } from '../../domain/monitoring/derive-sample';

export interface CollectedState {
  readonly clusterId: string;
  readonly state: MonitorState;
}

/** The collector's storage, across tenants. Each method is one statement, however many clusters it covers. */
export abstract class CollectionRepository {
  /**
   * Claims the clusters that no worker has claimed for the interval that starts at `slot`.
   * @param share each cluster has a fixed position between 0 and 1; only those up to this are due.
   */
  abstract claimDue(slot: number, share: number): Promise<string[]>;
  abstract readStates(clusterIds: readonly string[]): Promise<CollectedState[]>;
  /** Skips a state whose sample is not newer than the stored one, so a repeated job counts nothing twice. */
  abstract write(states: readonly CollectedState[]): Promise<void>;
  /** Deletes expired samples and all metrics of deleted clusters. */
  abstract prune(now: number): Promise<void>;
}
