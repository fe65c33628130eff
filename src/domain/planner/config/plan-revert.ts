/** Keeps patches that have failed away from a set's machines, by going back to the last good ones. */
import {
  activeMachines,
  isInService,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { describeRejection, finalRejection, haltedRollouts } from '../observe/changes/config-status';
import { talosVersionState } from '../observe/changes/observe-talos-versions';
import { isMachineReady } from '../observe/health/machine-health';

/** Reverts one set at a time, because each step writes the record of all sets. */
export const planRevert = (snapshot: ClusterSnapshot): readonly ClusterStep[] =>
  snapshot.sets.flatMap((set) => planSet(snapshot, set) ?? []).slice(0, 1);

function planSet(snapshot: ClusterSnapshot, set: MachineSetView): ClusterStep | undefined {
  const { id: setId, name, sparesNewMachines, revert } = set;
  const machine = haltedRollouts(snapshot).get(setId);
  if (machine?.configRejection === undefined) {
    return sparesNewMachines && isTemplateProven(snapshot, set)
      ? step('RevertPatches', name, "a machine runs the template's config", { setId, machines: 'none' })
      : undefined;
  }
  const { hostname, configRejection, goodConfigHash, desiredConfigHash } = machine;
  // After a mere timeout, only the outcome of the rollback shows whether the config is to blame.
  const isToBlame = configRejection.timedOut !== true || finalRejection(snapshot, machine) !== undefined;
  if (goodConfigHash === undefined || !isToBlame) {
    return undefined;
  }
  const because = `${hostname} ${describeRejection(configRejection)}`;
  if (areOnlyPatchesToBlame(snapshot, machine)) {
    const fields = { setId, ...(configRejection.rejectedAtOnce && { rejectedAtOnce: true as const }) };
    return step('RevertPatches', hostname, because, fields);
  }
  // The halt protects the running machines, but ends with the machine that caused it. A first config has no rollback.
  const hasNewPatches = goodConfigHash !== desiredConfigHash;
  return hasNewPatches && (sparesNewMachines ?? revert) === undefined
    ? step('RevertPatches', hostname, because, { setId, machines: 'new' })
    : undefined;
}

/** An older Talos may accept the patches once it is upgraded. */
const areOnlyPatchesToBlame = ({ cluster }: ClusterSnapshot, machine: MachineView): boolean =>
  machine.goodConfigHash === machine.configHash &&
  (machine.configRejection?.rolledBack === true ||
    talosVersionState(machine, cluster.spec.talosVersion) !== 'behind');

const isTemplateProven = (snapshot: ClusterSnapshot, { id }: MachineSetView): boolean =>
  isInService(snapshot) &&
  snapshot.cluster.restore === undefined &&
  activeMachines(snapshot).some(
    (machine) =>
      machine.setId === id &&
      machine.history.healthyAt !== undefined &&
      machine.configHash === machine.desiredConfigHash &&
      machine.configChange === undefined &&
      isMachineReady(machine),
  );
