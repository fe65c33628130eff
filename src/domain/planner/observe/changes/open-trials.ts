/** Finds the members whose change has yet to pass its trial, whichever kind of change it is. */
import { hasCrashingComponent } from '../../../machines/component-runs';
import { lacksPodStatuses } from '../../../machines/config-change';
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { API_SERVER, componentsOf } from '../health/observe-components';
import { testComponents } from '../health/test-components';
import { judgeSuccessor } from '../supply/observe-successor';
import { controlPlaneMachines, type TrialProblem } from './judge-trial';
import { observeConfigChange } from './observe-config-change';
import { judgeUpgradedComponents } from './observe-kubernetes';
import { judgeUpgradedMember } from './observe-release';
import { judgeLateTrial } from './verified-changes';

export interface OpenTrial extends Pick<TrialProblem, 'moves'> {
  readonly machine: MachineView;
}

export const openTrials = oncePer((snapshot: ClusterSnapshot): readonly OpenTrial[] =>
  controlPlaneMachines(snapshot).flatMap((machine) => {
    const advancing = [
      observeConfigChange,
      judgeLateTrial,
      judgeUpgradedMember,
      judgeUpgradedComponents,
      judgeSuccessor,
    ]
      .map((judge) => judge(snapshot, machine))
      .filter((problem) => problem?.isAdvancing === true);
    const moves = advancing.flatMap((problem) => problem?.moves ?? []);
    return advancing.length === 0 ? [] : { machine, moves };
  }),
);

/** Whether every member may have its config and be ready, although that config is still on trial or has failed it. */
export function isConfigInDoubt(snapshot: ClusterSnapshot): boolean {
  const members = controlPlaneMachines(snapshot);
  const histories = members.map(({ history }) => history);
  return (
    members.some((machine) => judgeLateTrial(snapshot, machine)?.isAdvancing === true) ||
    (members.some(({ newPatches }) => newPatches !== undefined) && hasCrashingComponent(...histories))
  );
}

/** Whether the control plane has new patches that work on no member yet. A machine's first config is not verified. */
export function hasUntriedPatches(snapshot: ClusterSnapshot): boolean {
  const members = controlPlaneMachines(snapshot);
  return (
    members.some(({ newPatches }) => newPatches !== undefined) &&
    members.every((machine) => {
      const components = lacksPodStatuses(machine.facts) ? [API_SERVER] : componentsOf(machine);
      return testComponents(members, { machine, components, hasChange: () => true }).length > 0;
    })
  );
}
