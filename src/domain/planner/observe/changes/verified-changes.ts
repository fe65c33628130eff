/** A member keeps its previous config until the change has ended on the last member. A crash until then takes it back. */
import { API_CHECK } from '../../../machines/config-change';
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { testComponents } from '../health/test-components';
import { activeMachines } from '../supply/member-machines';
import { configTrial } from './change-trials';
import { controlPlaneMachines, judgeTrial, type TrialProblem } from './judge-trial';
import { isUpgrading } from './observe-talos-versions';

export interface DueRollback {
  readonly machine: MachineView;
  readonly because: string;
  /** Set if the component crashes on this machine. */
  readonly component?: string;
}

/** No rollback crosses a version or a phase of a CA rotation. Both of those send another config, or reboot. */
export function mayGoBack({ cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const { verifiedChange: change, configHash, facts, kubernetes } = machine;
  // The config before a change that followed a halted Kubernetes upgrade has that upgrade's versions too.
  const { sent } = kubernetes;
  return (
    change !== undefined &&
    change.hash === configHash &&
    change.talosVersion === (facts?.talosVersion ?? change.talosVersion) &&
    !isUpgrading(machine) &&
    (sent === undefined || (sent.failure !== undefined && sent.sentAt < change.sentAt)) &&
    cluster.caRotation?.turnsLeft === undefined
  );
}

/** What a member that took its config while its API server was down has yet to show, once that is back. */
export function judgeLateTrial(snapshot: ClusterSnapshot, machine: MachineView): TrialProblem | undefined {
  const { verifiedChange: change, configChange } = machine;
  const isLate = change !== undefined && !change.baseline.passing.includes(API_CHECK);
  return isLate && configChange === undefined && mayGoBack(snapshot, machine)
    ? judgeTrial(snapshot, configTrial(snapshot, machine, change))
    : undefined;
}

/** Such a member keeps its previous config until it has passed that trial. */
export const awaitsLateTrial = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.verifiedChange?.baseline.passing.includes(API_CHECK) === false &&
  (machine.facts?.kubernetesReady !== true || judgeLateTrial(snapshot, machine) !== undefined);

export const dueRollbacks = oncePer((snapshot: ClusterSnapshot): readonly DueRollback[] =>
  activeMachines(snapshot)
    .filter((m) => mayGoBack(snapshot, m) && !m.locked && m.configHash === m.desiredConfigHash)
    .flatMap((machine) => findOwnCrash(snapshot, machine) ?? findOtherFailure(snapshot, machine) ?? []),
);

function findOwnCrash(snapshot: ClusterSnapshot, machine: MachineView): DueRollback | undefined {
  const { verifiedChange: change } = machine;
  if (change === undefined) {
    return undefined;
  }
  const shortfalls = testComponents(controlPlaneMachines(snapshot), configTrial(snapshot, machine, change));
  const crash = shortfalls.find(({ state }) => state === 'crashing');
  return crash && { machine, because: crash.message, component: crash.component };
}

/** After a mere timeout, only a rollback that has cured its machine shows that the config is to blame. */
function findOtherFailure(snapshot: ClusterSnapshot, machine: MachineView): DueRollback | undefined {
  const sentAt = machine.verifiedChange?.sentAt ?? snapshot.now;
  const failed = snapshot.machines.find(({ setId, configRejection, configChange }) => {
    const { rolledBack, at = sentAt, timedOut, curedNothing } = configRejection ?? {};
    const isToBlame = timedOut !== true || (configChange === undefined && curedNothing !== true);
    return setId === machine.setId && rolledBack === true && at > sentAt && isToBlame;
  });
  return failed && { machine, because: `the same change failed on ${failed.hostname}` };
}

/** Whether a member has yet to take or verify the config. */
export const isRolloutOpen = (snapshot: ClusterSnapshot): boolean =>
  activeMachines(snapshot).some(
    (m) =>
      m.role === 'control-plane' &&
      (m.configChange !== undefined ||
        (m.installation === 'ConfigApplied' && m.configHash !== m.desiredConfigHash && !m.locked)),
  );
