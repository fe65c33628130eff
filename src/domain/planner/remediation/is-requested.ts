import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';

/** Whether a user requested the machine's replacement, or a restore that needs it. */
export const isRequested = (
  { cluster: { restore } }: ClusterSnapshot,
  { replacementAsked, role }: MachineView,
): boolean =>
  replacementAsked !== undefined ||
  (role === 'control-plane' && restore !== undefined && restore.by !== REBUILD_ACTOR);
