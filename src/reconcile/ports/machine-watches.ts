import type { ObjectWatch } from '../runtime/idle-watch';
import type { ConfiguredTarget } from './talos-machines';

export interface WatchTerms {
  /** Also check for etcd alarms. Any member reports the alarms of all members. */
  readonly etcdAlarms: boolean;
}

/** Cheap health checks of recently healthy machines, over persistent connections. */
export abstract class MachineWatches {
  abstract watch(target: ConfiguredTarget, terms: WatchTerms): Promise<ObjectWatch>;
}
