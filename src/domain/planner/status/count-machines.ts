/** Counts the machines that each kind of work has yet to finish. */
import type { MachinesLeft } from '../../operations/operation-step';
import { awaitedWorkers } from '../autoscaling/autoscaling-condition';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { observeKubernetes } from '../observe/changes/observe-kubernetes';
import { isUpgrading, observeRollout, talosVersionState } from '../observe/changes/observe-talos-versions';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { controlPlaneRemovals } from '../observe/etcd/control-plane-removals';
import { isMachineReady } from '../observe/health/machine-health';
import { activeMachines, rolloutMachines } from '../observe/supply/member-machines';
import { poolRequests } from '../observe/supply/observe-turnover';
import { isBeingRemoved } from '../observe/supply/read-departure';

export type Count = Required<MachinesLeft>;
type MachineTest = (machine: MachineView) => boolean;

/** A control-plane machine and its successor count as one, so that the total stays the same. */
function countRollout(snapshot: ClusterSnapshot, isLeft: MachineTest): Count {
  const replicas = controlPlaneSet(snapshot)?.replicas ?? 0;
  const machines = rolloutMachines(snapshot);
  const workers = machines.filter(({ role }) => role === 'worker');
  const controlPlane = machines.filter(({ role }) => role === 'control-plane');
  const missing = Math.max(0, replicas - controlPlane.length);
  return {
    left: Math.min(replicas, controlPlane.filter(isLeft).length + missing) + workers.filter(isLeft).length,
    total: replicas + workers.length,
  };
}

/** Whether a new machine brings a Talos upgrade, and the old one has not left yet. */
export const isUpgradingByReplacement = (snapshot: ClusterSnapshot): boolean =>
  [
    runningReplacement(snapshot),
    ...controlPlaneRemovals(snapshot).map(({ machine, handedOver }) =>
      handedOver ? undefined : machine.upgradeReplacement,
    ),
  ].some((replacement) => replacement?.state === 'running' && replacement.isRenewal !== true);

export function countTalos(snapshot: ClusterSnapshot): Count {
  const isReplacing = isUpgradingByReplacement(snapshot);
  const { failed } = observeRollout(snapshot);
  return countRollout(
    snapshot,
    (machine) =>
      failed.includes(machine) ||
      (isReplacing && machine.role === 'control-plane') ||
      (isUpgrading(machine) && machine.upgrade?.kind === 'upgrade') ||
      talosVersionState(machine, snapshot.cluster.spec.talosVersion, machine.wantedSchematic) !== 'current',
  );
}

export function countKubernetes(snapshot: ClusterSnapshot): Count {
  const { open, inFlight, failed } = observeKubernetes(snapshot);
  const left = new Set([...inFlight, ...failed, ...open.map(({ machine }) => machine)]);
  return countRollout(snapshot, (machine) => left.has(machine));
}

const lacksConfig: MachineTest = (machine) =>
  machine.configHash !== machine.desiredConfigHash ||
  machine.configChange !== undefined ||
  waitsForReboot(machine) ||
  isUpgrading(machine);

/** A rotation goes on with a set's last good patches. */
export const countRotation = (snapshot: ClusterSnapshot): Count => countRollout(snapshot, lacksConfig);

/** The machines of a set that has reverted to its last good patches have their desired config, but not the template's. */
export function countConfigs(snapshot: ClusterSnapshot): Count {
  const reverted = new Set(snapshot.sets.filter(({ revert }) => revert !== undefined).map(({ id }) => id));
  return countRollout(snapshot, (machine) => reverted.has(machine.setId) || lacksConfig(machine));
}

export function countControlPlane(snapshot: ClusterSnapshot, isFinished: MachineTest): Count {
  const total = controlPlaneSet(snapshot)?.replicas ?? 0;
  const finished = activeMachines(snapshot).filter((m) => m.role === 'control-plane' && isFinished(m));
  return { left: Math.max(0, total - finished.length), total };
}

export function countWorkers(snapshot: ClusterSnapshot): Count {
  const pools = snapshot.sets.filter(({ role }) => role === 'worker');
  const total = pools.reduce((sum, set) => sum + awaitedWorkers(snapshot, set), 0);
  const ready = activeMachines(snapshot).filter((m) => m.role === 'worker' && isMachineReady(m));
  return { left: Math.max(0, total - ready.length), total };
}

export function countLeavingWorkers(snapshot: ClusterSnapshot): number {
  const { sets, requests, machines } = snapshot;
  const workerSets = new Map(sets.filter(({ role }) => role === 'worker').map((set) => [set.id, set]));
  const wanted = new Set([...workerSets.values()].flatMap((set) => set.wantedMachineIds));
  const queued = sets
    .map((set) => poolRequests(snapshot, set))
    .flatMap(({ old, surplus }) => [...old, ...surplus]);
  return (
    queued.length +
    requests.filter((r) => workerSets.has(r.setId) && isBeingRemoved(r)).length +
    machines.filter((m) => workerSets.get(m.setId)?.sourceKind === 'machines' && !wanted.has(m.id)).length
  );
}
