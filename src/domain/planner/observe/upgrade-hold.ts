/** The pause or abort of upgrades that is in effect. */
import type { Hold } from '../../shared/hold';
import { formatTime } from '../../shared/format-time';
import type { ClusterView, UpgradeHold } from '../model/cluster-snapshot';

/** Returns the upgrade pause or abort that is in effect. An abort ends when the target versions change. */
export function upgradeHoldOf({
  cluster: { upgradeHold: hold, spec },
}: {
  readonly cluster: Pick<ClusterView, 'upgradeHold'> & {
    readonly spec: Pick<ClusterView['spec'], 'talosVersion' | 'kubernetesVersion'>;
  };
}): UpgradeHold | undefined {
  const isSame =
    hold?.talosVersion === spec.talosVersion && hold.kubernetesVersion === spec.kubernetesVersion;
  return hold?.kind === 'paused' || isSame ? hold : undefined;
}

export const heldReason = ({ kind }: UpgradeHold): 'Paused' | 'Aborted' =>
  kind === 'paused' ? 'Paused' : 'Aborted';

export const describeHold = ({ kind, by, at, reason }: Hold & Pick<UpgradeHold, 'kind'>): string =>
  `${kind} by ${by} at ${formatTime(at)}: ${reason}`;
