/**
 * Reverts a machine set to its last good patches after a config has failed, so that its other changes go on. If the
 * patches may be innocent, only its new machines revert, until a machine is healthy with the template's config.
 */
import { hasCrashingComponent } from '../../machines/component-runs';
import {
  isInService,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { describeRejection, finalRejection, haltedRollouts } from '../observe/changes/config-status';
import { controlPlaneMachines } from '../observe/changes/judge-trial';
import { talosVersionState } from '../observe/changes/observe-talos-versions';
import { isMachineReady } from '../observe/health/machine-health';
import { activeMachines } from '../observe/supply/member-machines';
import type { ConfigRejection } from '../model/stored/machine-config';
import { isGivenUp } from '../observe/changes/given-up';

/** Reverts one set at a time, because each step writes the record of all sets. */
export const planRevert = (snapshot: ClusterSnapshot): readonly ClusterStep[] =>
  snapshot.sets.flatMap((set) => planSet(snapshot, set) ?? []).slice(0, 1);

function planSet(snapshot: ClusterSnapshot, set: MachineSetView): ClusterStep | undefined {
  const machine = haltedRollouts(snapshot).get(set.id);
  return machine?.configRejection === undefined
    ? (revertAfterRestore(snapshot, set) ?? endRevertOfNewMachines(snapshot, set))
    : revertAfterFailure(snapshot, set, machine, machine.configRejection);
}

/**
 * A machine that does not start with the last good patches restores etcd with the new ones. That config has no previous
 * one to roll back to, so the last good patches go through the rollout, which undoes them if they are worse.
 */
function revertAfterRestore(
  snapshot: ClusterSnapshot,
  { id: setId }: MachineSetView,
): ClusterStep | undefined {
  const { bootstrappedAt, restore } = snapshot.cluster;
  if (bootstrappedAt === undefined || restore !== undefined) {
    return undefined;
  }
  const members = controlPlaneMachines(snapshot).filter((m) => m.setId === setId);
  const machine = members.find(
    (m) => hasStartedWithNewPatches(m, bootstrappedAt) && hasCrashingComponent(m.history),
  );
  if (machine === undefined || !hasCrashingComponent(...members.map(({ history }) => history))) {
    return undefined;
  }
  const because = `${machine.hostname} was restored with the new patches, and its controller manager or scheduler keeps crashing`;
  return step('RevertPatches', machine.hostname, because, { setId });
}

function hasStartedWithNewPatches(machine: MachineView, bootstrappedAt: Date): boolean {
  const { newPatches, configAppliedAt, configChange, configHash, desiredConfigHash, goodConfigHash } =
    machine;
  const hasNewPatches =
    newPatches === 'due' && configHash === desiredConfigHash && goodConfigHash !== configHash;
  return (
    hasNewPatches &&
    configChange === undefined &&
    configAppliedAt !== undefined &&
    configAppliedAt <= bootstrappedAt
  );
}

const endRevertOfNewMachines = (snapshot: ClusterSnapshot, set: MachineSetView): ClusterStep | undefined =>
  set.sparesNewMachines && isTemplateProven(snapshot, set)
    ? step('RevertPatches', set.name, "a machine runs the template's config", {
        setId: set.id,
        machines: 'none',
      })
    : undefined;

function revertAfterFailure(
  snapshot: ClusterSnapshot,
  { id: setId, sparesNewMachines, revert }: MachineSetView,
  machine: MachineView,
  configRejection: ConfigRejection,
): ClusterStep | undefined {
  const { hostname, goodConfigHash, desiredConfigHash } = machine;
  // After a mere timeout, only the outcome of the rollback shows whether the config is to blame.
  const isToBlame = configRejection.timedOut !== true || finalRejection(snapshot, machine) !== undefined;
  if (goodConfigHash === undefined || !isToBlame) {
    return undefined;
  }
  const because = `${hostname} ${describeRejection(configRejection)}`;
  if (revertsWholeSet(snapshot, machine, sparesNewMachines === true)) {
    const fields = {
      setId,
      ...(configRejection.rejectedAtOnce && { rejectedAtOnce: true as const }),
      ...(isRejectedByOlderTalos(snapshot, machine) && { wantedTalos: snapshot.cluster.spec.talosVersion }),
    };
    return step('RevertPatches', hostname, because, fields);
  }
  // The halted rollout protects running machines only. New machines need the good patches, because
  // a first config cannot be rolled back.
  const hasNewPatches = goodConfigHash !== desiredConfigHash;
  const hasReverted = sparesNewMachines === true || revert !== undefined;
  return hasNewPatches && !hasReverted
    ? step('RevertPatches', hostname, because, { setId, machines: 'new', haltedOn: machine.id })
    : undefined;
}

/**
 * An outdated Talos may accept the patches after its upgrade, and a config of the platform may have failed instead of
 * them. A CA rotation cannot wait to learn which it was.
 */
function revertsWholeSet(snapshot: ClusterSnapshot, machine: MachineView, hasSparedNew: boolean): boolean {
  const { goodConfigHash, configHash, desiredConfigHash } = machine;
  const { caRotation, maintenance } = snapshot.cluster;
  if (isRejectedByOlderTalos(snapshot, machine) && !isGivenUp(snapshot) && caRotation === undefined) {
    return false;
  }
  const mayBePlatforms = hasSparedNew || maintenance?.carried !== undefined;
  return (
    goodConfigHash === configHash ||
    (goodConfigHash !== desiredConfigHash && (caRotation !== undefined || !mayBePlatforms))
  );
}

const isRejectedByOlderTalos = ({ cluster }: ClusterSnapshot, machine: MachineView): boolean =>
  machine.configRejection?.rolledBack !== true &&
  talosVersionState(machine, cluster.spec.talosVersion) === 'behind';

/** Whether a machine of the set is healthy with the template's config. */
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
