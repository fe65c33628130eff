import type { PatchedMachine } from '../../../domain/platform-config/read-only-patches';
import type { ClusterSnapshot } from '../../../domain/planner/model/cluster-snapshot';

export interface InspectedCluster {
  /** The planner's input, from the stored results of the latest probes. */
  readonly snapshot: ClusterSnapshot;
  /** The name of each machine request's provider, by request ID. For platform operators only. */
  readonly providers: ReadonlyMap<string, string>;
}

/** Reads across tenants, because managed machines belong to the platform. Check access to the cluster first. */
export abstract class ClusterInspector {
  abstract inspect(clusterId: string): Promise<InspectedCluster | undefined>;
  /** When all of its machines last passed a probe between reconciles. Such a probe stores no facts. */
  abstract lastIdleProbe(clusterId: string): Promise<Date | undefined>;
  /** The patches of each machine's wanted config. They hold secrets. */
  abstract listPatches(clusterId: string): Promise<readonly PatchedMachine[] | undefined>;
}
