import type { ClusterSpec } from '../clusters/cluster-spec';
import { firstOpen } from '../clusters/maintenance-window';
import type { MoveView } from '../planner/model/move-view';
import { DomainError } from '../shared/errors';
import { formatTime } from '../shared/format-time';
import { resourcesOf } from '../sizes/size-tiers';
import type { Consequence } from '../shared/consequence';
import type { Skip } from '../fleet-upgrades/skipped-members';
import { NEEDS_BACKUPS } from '../planner/moves/move-texts';

export interface MovedSpec {
  readonly controlPlane: Pick<ClusterSpec['controlPlane'], 'source'>;
  readonly features: Pick<ClusterSpec['features'], 'backupIntervalSeconds'>;
}

const isSingle = ({ controlPlane: { source } }: MovedSpec): boolean =>
  source.kind === 'managed' && resourcesOf(source)?.machines === 1;

const hasBackups = ({ features }: MovedSpec): boolean => features.backupIntervalSeconds !== 0;

/** The only etcd member is not replaced without a backup. */
export const lacksBackupsToMove = (spec: MovedSpec): boolean => isSingle(spec) && !hasBackups(spec);

/** A rollout moves only Ready clusters, so it skips one that lacks backups. */
export const skipWithoutBackups = (spec: MovedSpec): Skip | undefined =>
  lacksBackupsToMove(spec) ? { cause: 'NoBackup', message: NEEDS_BACKUPS } : undefined;

/**
 * What a move does, in order. Throws ACTION_REFUSED if a failure could lose a cluster that is Ready. One that is not may
 * need a machine, and the planner still moves none of its members without a backup.
 */
export function previewMove(
  { spec, state }: { readonly spec: ClusterSpec; readonly state: string },
  { to, overridesWindow }: Pick<MoveView, 'to' | 'overridesWindow'>,
  now: Date,
): Consequence[] {
  const { maintenanceWindow } = spec;
  if (lacksBackupsToMove(spec) && state === 'Ready') {
    throw new DomainError('refused', 'ACTION_REFUSED', NEEDS_BACKUPS);
  }
  const opensAt = overridesWindow ? now : firstOpen(maintenanceWindow, now);
  return [
    `from now on, new machines of the control plane come from ${to}, also for a repair or a restore`,
    ...(opensAt > now
      ? [`the move waits for the maintenance window, which opens at ${formatTime(opensAt)}`]
      : []),
    ...(hasBackups(spec) ? ['etcd is backed up'] : []),
    `a machine of ${to} joins etcd, and then one machine of another provider leaves and is deleted, until none is left`,
    ...(isSingle(spec)
      ? [
          'meanwhile etcd has two voters, so a broken path between the sites stops writes until it is repaired',
        ]
      : []),
    'the template, endpoint, kubeconfigs and workers stay as they are; the tenant sees only planned maintenance',
  ].map((what) => ({ what, destructive: false }));
}
