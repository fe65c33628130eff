/** Rolls back the members that have verified a config which then failed, or else forgets their previous configs. */
import { joinContributions, NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import {
  isChangeInFlight,
  isNeededForQuorum,
  unreadyApiServer,
} from '../observe/changes/observe-config-change';
import { controlPlaneMachines } from '../observe/changes/judge-trial';
import { awaitsLateTrial, dueRollbacks, isRolloutOpen, mayGoBack } from '../observe/changes/verified-changes';

export function planVerifiedChanges(snapshot: ClusterSnapshot): Contribution {
  const kept = snapshot.machines.filter(({ verifiedChange }) => verifiedChange !== undefined);
  if (kept.length === 0) {
    return NOTHING;
  }
  const isNeeded = isRolloutOpen(snapshot) || dueRollbacks(snapshot).length > 0;
  const steps = kept
    .filter((machine) => !mayGoBack(snapshot, machine) || !(isNeeded || awaitsLateTrial(snapshot, machine)))
    .map(({ id: machineId, hostname }) =>
      step('ForgetPreviousConfig', hostname, 'the config change has ended', { machineId }),
    );
  return joinContributions([{ steps, waiting: [] }, rollBackNext(snapshot)]);
}

/** A rollback restarts components as the change did, so it follows the same rules: one member at a time. */
function rollBackNext(snapshot: ClusterSnapshot): Contribution {
  const next = dueRollbacks(snapshot).find(({ machine }) => machine.facts?.contact === 'configured');
  if (next === undefined || controlPlaneMachines(snapshot).some((m) => isChangeInFlight(snapshot, m))) {
    return NOTHING;
  }
  const { machine, because, component } = next;
  const down = unreadyApiServer(snapshot, machine);
  if (down !== undefined) {
    return waitFor({ on: machine.hostname, cause: 'ConfigAwaitsApiServer', other: down.hostname });
  }
  // Undoing a change that needed a reboot takes another one.
  const mayReboot = machine.facts?.bootId !== machine.verifiedChange?.baseline.bootId;
  if (mayReboot && isNeededForQuorum(snapshot, machine)) {
    const work = 'the rollback of its config';
    return waitFor({ on: machine.hostname, cause: 'InterruptionUnsafe', work, refusal: 'QuorumAtRisk' });
  }
  const fields = { machineId: machine.id, ...(component !== undefined && { component }) };
  return {
    steps: [{ ...step('RollBackConfig', machine.hostname, because, fields), disruptive: true }],
    waiting: [],
  };
}
