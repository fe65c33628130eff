/** Refuses a change that would upgrade the only etcd member without a backup. */
import type { Violation } from '../shared/errors';
import { listImageChanges } from '../schematic/list-image-changes';
import { compareVersions } from '../versions/parse-version';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { listMachineSets } from '../clusters/list-machine-sets';

export interface WantedChange {
  readonly before: ClusterSpec;
  readonly after: ClusterSpec;
  /** Make a minor upgrade, or reboot a one-machine control plane, without a verified backup. */
  readonly allowUnprotected: boolean;
}

const TALOS_PATH = 'Cluster.talos.version';

export function refuseUnavailableChange({ before, after, allowUnprotected }: WantedChange): Violation[] {
  const order = compareVersions(after.talosVersion, before.talosVersion);
  const [controlPlane] = listMachineSets(before);
  const isReimaged = listImageChanges(before, after).some(({ role }) => role === 'control-plane');
  return (order <= 0 && !isReimaged) || allowUnprotected || controlPlane?.replicas !== 1
    ? []
    : [
        {
          path: order <= 0 ? 'ControlPlane' : TALOS_PATH,
          code: 'BACKUP_REQUIRED',
          reason: 'etcd has a single member and no verified backup',
          remedy:
            'Take a backup, or set allowUnprotected (--allow-unprotected) to accept the risk of data loss.',
        },
      ];
}
