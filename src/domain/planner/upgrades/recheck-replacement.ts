/** A new machine can arrive hours after its upgrade passed the backup and the health checks, so they run again before it joins. */
import { awaitFreshBackup } from '../disruption/await-backup';
import { awaitHealthChecks } from '../disruption/await-health-checks';
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { roundPrefix } from '../observe/changes/failed-checks';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { hasOutdatedChecks } from '../observe/changes/replacement-terms';

type Planner = (snapshot: ClusterSnapshot) => Decision;

export const afterReplacementChecks =
  (join: Planner): Planner =>
  (snapshot) => {
    const decision = join(snapshot);
    const running = runningReplacement(snapshot);
    const next = decision.steps.find(({ target }) => target === running?.successor?.hostname);
    if (running === undefined || next === undefined || !hasOutdatedChecks(snapshot, running)) {
      return decision;
    }
    const round = `${roundPrefix(snapshot, 'Talos')}${next.target}`;
    return { ...decision, ...(awaitFreshBackup(snapshot) ?? awaitHealthChecks(snapshot, round, next)) };
  };
