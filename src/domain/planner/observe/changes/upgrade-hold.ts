/** What keeps upgrades and reboots from beginning: a pause, an abort, a withdrawal, a disruption budget or a closed maintenance window. */
import type { Hold } from '../../../shared/hold';
import { formatTime } from '../../../shared/format-time';
import { minorsUp } from '../../../versions/parse-version';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { observeRollout } from './observe-talos-versions';
import {
  awaitedWindow,
  closedWindow,
  describeWindow,
  isRequested,
  type ClosedWindow,
} from './observe-window';
import {
  budgetHoldOf,
  describeBudgetHold,
  DISRUPTION_BUDGET,
  isPlatformUpgradeOpen,
  type BudgetHold,
} from './platform-work';
import type { UpgradeHold } from '../../model/stored/rollout';
import { requestedKubernetesHold, requestedRebootHold, upgradeHoldOf } from './requested-hold';
import { failedRelease } from './standing-failures';

export interface WithdrawalHold {
  readonly kind: 'withdrawn';
  readonly version: string;
}

export type RolloutHold = UpgradeHold | WithdrawalHold | ClosedWindow | BudgetHold;

const upgradeWindow = (snapshot: ClusterSnapshot): ClosedWindow | undefined =>
  isRequested(snapshot) ? undefined : closedWindow(snapshot);

/** Holds the update of the bootstrap manifests, which follows every other part of an upgrade. */
export const rolloutHoldOf = (snapshot: ClusterSnapshot): RolloutHold | undefined =>
  requestedKubernetesHold(snapshot) ?? upgradeWindow(snapshot) ?? budgetHoldOf(snapshot);

/** Holds all reboots for config changes. */
export const rebootHoldOf = (snapshot: ClusterSnapshot): RolloutHold | undefined =>
  requestedRebootHold(snapshot) ?? awaitedWindow(snapshot);

/** Whether a disruption budget holds the reboots of the machine's set. Those of other sets go on. */
export const isRebootDeferred = (snapshot: ClusterSnapshot, { setId }: MachineView): boolean =>
  budgetHoldOf(snapshot, 'config')?.machine.setId === setId;

/**
 * A machine that joined with an older Talos has its desired config before it is upgraded, and does not wait for the
 * window. So has a restored one, which must wait while the platform's upgrade does.
 */
export function talosHoldOf(snapshot: ClusterSnapshot): RolloutHold | undefined {
  const { behind, target, isWithdrawn } = observeRollout(snapshot);
  const due = behind.filter(({ locked }) => !locked);
  const hasJoined = (m: MachineView): boolean =>
    m.configHash === m.desiredConfigHash && (m.configTalos === target || m.hasWorkingRelease === true);
  const areNew =
    !isPlatformUpgradeOpen(snapshot) &&
    failedRelease(snapshot.cluster) === undefined &&
    due.length > 0 &&
    due.every(hasJoined);
  return (
    (isWithdrawn ? { kind: 'withdrawn', version: target } : undefined) ??
    upgradeHoldOf(snapshot) ??
    budgetHoldOf(snapshot, 'upgrade') ??
    (areNew ? undefined : upgradeWindow(snapshot))
  );
}

/** Holds the reboot that undoes an installed image. An abort asks for that reboot, so it waits for no window. */
export function imageRollbackHoldOf(snapshot: ClusterSnapshot): RolloutHold | undefined {
  const hold = upgradeHoldOf(snapshot);
  const blocked = budgetHoldOf(snapshot, 'upgrade');
  return hold?.kind === 'aborted' ? blocked : (hold ?? blocked ?? upgradeWindow(snapshot));
}

/** A requested Kubernetes upgrade passes a blocked Talos patch, because a patch supports no other Kubernetes versions. */
export function kubernetesHoldOf(snapshot: ClusterSnapshot): RolloutHold | undefined {
  const { behind, target } = observeRollout(snapshot);
  const isPatch = behind.every(({ facts }) => minorsUp(facts?.talosVersion ?? target, target) === 0);
  const blocked = isPatch && isRequested(snapshot) ? undefined : budgetHoldOf(snapshot, 'upgrade');
  return requestedKubernetesHold(snapshot) ?? blocked ?? upgradeWindow(snapshot);
}

/** Whether the hold is the platform's own, and ends without a user. */
export const isDeferral = (hold: RolloutHold | undefined): boolean =>
  hold?.kind === 'window' || hold?.kind === 'budget';

const REASONS = {
  paused: 'Paused',
  aborted: 'Aborted',
  withdrawn: 'Withdrawn',
  window: 'OutsideWindow',
  budget: DISRUPTION_BUDGET,
} as const;

export const heldReason = ({ kind }: RolloutHold): (typeof REASONS)[RolloutHold['kind']] => REASONS[kind];

export function describeHold(
  hold: (Hold & Pick<UpgradeHold, 'kind'>) | Exclude<RolloutHold, UpgradeHold>,
): string {
  if (hold.kind === 'withdrawn') {
    return 'the release has been withdrawn';
  }
  if (hold.kind === 'budget') {
    return describeBudgetHold(hold);
  }
  return hold.kind === 'window'
    ? describeWindow(hold)
    : `${hold.kind} by ${hold.by} at ${formatTime(hold.at)}: ${hold.reason}`;
}
