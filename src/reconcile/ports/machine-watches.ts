import type { ObjectWatch } from '../runtime/idle-watch';
import type { ConfiguredTarget } from './talos-machines';

export interface WatchTerms {
  /** Also check what one control-plane machine can tell for all: etcd's alarms, the leader leases and the agents. */
  readonly wholeCluster: boolean;
  /** The worker's disk is known to be full. The check fails when that changes. */
  readonly hasFullDisk?: boolean;
}

/** Cheap health checks of recently healthy machines, over persistent connections. */
export abstract class MachineWatches {
  abstract watch(target: ConfiguredTarget, terms: WatchTerms): Promise<ObjectWatch>;
}
