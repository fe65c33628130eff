/** What keeps upgrades and reboots from beginning: a pause, an abort or a closed maintenance window. */
import type { Hold } from '../../shared/hold';
import { formatTime } from '../../shared/format-time';
import type { ClusterSnapshot, ClusterView } from '../model/cluster-snapshot';
import type { UpgradeHold } from '../model/upgrade-hold-view';
import { observeRollout } from './observe-talos-versions';
import { awaitedWindow, describeWindow, type ClosedWindow } from './observe-window';

export type RolloutHold = UpgradeHold | ClosedWindow;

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

export const rolloutHoldOf = (snapshot: ClusterSnapshot): RolloutHold | undefined =>
  upgradeHoldOf(snapshot) ?? awaitedWindow(snapshot);

/**
 * A machine that joined with an older Talos does not wait for the window. Only such a machine has its desired config
 * before it is upgraded.
 */
export function talosHoldOf(snapshot: ClusterSnapshot): RolloutHold | undefined {
  const due = observeRollout(snapshot).behind.filter(({ locked }) => !locked);
  const areNew = due.length > 0 && due.every((m) => m.configHash === m.desiredConfigHash);
  return areNew ? upgradeHoldOf(snapshot) : rolloutHoldOf(snapshot);
}

const REASONS = { paused: 'Paused', aborted: 'Aborted', window: 'OutsideWindow' } as const;

export const heldReason = ({ kind }: RolloutHold): (typeof REASONS)[RolloutHold['kind']] => REASONS[kind];

export const describeHold = (hold: (Hold & Pick<UpgradeHold, 'kind'>) | ClosedWindow): string =>
  hold.kind === 'window'
    ? describeWindow(hold)
    : `${hold.kind} by ${hold.by} at ${formatTime(hold.at)}: ${hold.reason}`;
