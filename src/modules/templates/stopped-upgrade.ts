/** Finds what a sync does to a Talos upgrade that has stopped. */
import type { ClusterSnapshot } from '../../domain/planner/model/cluster-snapshot';
import { observeRollout } from '../../domain/planner/observe/changes/observe-talos-versions';
import { describeAttempts } from '../../domain/planner/observe/changes/platform-reset';
import { upgradeHoldOf } from '../../domain/planner/observe/changes/requested-hold';
import { fateOfUpgrade, warnOfGivenUp } from '../../domain/preview/given-up-upgrade';
import type { SyncPlan } from './sync-plan';

type StoppedUpgrade = Pick<SyncPlan, 'attempts' | 'upgradeFate' | 'warnings'>;

/** A sync that changes nothing gets no warning here, because it warns of every halt. */
export function planStoppedUpgrade(
  snapshot: ClusterSnapshot | undefined,
  { existing, spec, action }: Pick<SyncPlan, 'existing' | 'spec' | 'action'>,
): StoppedUpgrade {
  if (snapshot === undefined || existing === undefined) {
    return { attempts: {}, upgradeFate: undefined, warnings: [] };
  }
  const attempts = describeAttempts(snapshot);
  const { end } = attempts;
  const isHeld = observeRollout(snapshot).isWithdrawn || upgradeHoldOf(snapshot)?.kind === 'aborted';
  const upgradeFate = fateOfUpgrade({ before: existing.spec, after: spec, end, isHeld });
  const warns = end !== undefined && upgradeFate === 'stays-given-up' && action === 'update';
  return { attempts, upgradeFate, warnings: warns ? [warnOfGivenUp(spec, end)] : [] };
}
