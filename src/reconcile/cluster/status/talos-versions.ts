/** The Talos versions that a cluster remembers for the time when its machines do not answer. */
import type { ClusterPlan } from '../../../domain/planner/model/cluster-plan';
import { newestWorkingRelease } from '../../../domain/planner/observe/changes/working-release';
import { isTrue } from '../../../domain/planner/status/condition-queries';
import type { ClusterRows } from '../cluster-rows';
import type { StatusWrite } from '../cluster-state.repository';

export function talosVersionsOf(
  { cluster: { spec, maintenance }, sets, machines }: ClusterRows,
  plan: ClusterPlan,
): Pick<StatusWrite, 'reachedTalos' | 'provenTalos'> {
  // TalosUpToDate says nothing of a machine that is down.
  const hasReached = isTrue(plan.conditions, 'TalosUpToDate') && plan.machines.every(({ ready }) => ready);
  const set = sets.find(({ role }) => role === 'control-plane');
  const members = machines.filter(({ setId }) => setId === set?.id);
  const reachedTalos = hasReached ? spec.talosVersion : maintenance?.reachedTalos;
  return {
    reachedTalos,
    provenTalos: newestWorkingRelease(members) ?? maintenance?.provenTalos ?? reachedTalos,
  };
}
