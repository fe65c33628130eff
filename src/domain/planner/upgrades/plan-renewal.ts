/**
 * Renews old control-plane machines one at a time, the etcd leader last. An only machine is replaced, under the terms of
 * a patch release, and any other reboots. `planTalosUpgrade` tracks the outcome of a reboot.
 */
import { awaitFreshBackup, awaitRunningBackup } from '../disruption/await-backup';
import { leaderLast, whyNotInterrupt } from '../disruption/disruption-safety';
import { begunFirst, drainFirst } from '../disruption/plan-drain';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { machinesToRenew, mayNotBoot } from '../observe/changes/observe-renewal';
import { isUpgrading, observeRollout, talosVersionState } from '../observe/changes/observe-talos-versions';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { failedRelease } from '../observe/changes/standing-failures';
import { isLeader, isMachineReady } from '../observe/health/machine-health';
import { componentsOf, isComponentWorking } from '../observe/health/observe-components';
import { activeMachines } from '../observe/supply/member-machines';
import { awaitSuccessor, beginRenewalReplacement, isResizing } from './plan-upgrade-replacement';

export function planRenewal(snapshot: ClusterSnapshot): Decision {
  // An unhealthy machine is left to the repairs.
  const [next] = machinesToRenew(snapshot)
    .filter(isMachineReady)
    .sort((a, b) => Number(mayNotBoot(a)) - Number(mayNotBoot(b)) || begunFirst(a, b) || leaderLast(a, b));
  const isBusy = runningReplacement(snapshot) !== undefined || snapshot.machines.some(isUpgrading);
  if (next === undefined || isBusy || isResizing(snapshot, next)) {
    return NOTHING;
  }
  const isOnlyMember = controlPlaneSet(snapshot)?.replicas === 1;
  return (
    (isOnlyMember ? awaitFreshBackup(snapshot) : undefined) ??
    whyNotInterrupt(snapshot, next, { action: 'RebootForRenewal', what: 'its renewal' }) ??
    awaitComponents(snapshot, next) ??
    (wouldGetSameMachine(snapshot, next) ? beginRenewalReplacement(snapshot, next) : undefined) ??
    reboot(snapshot, next)
  );
}

/** Keeps reboots and Kubernetes upgrades from a machine whose successor is on its way. */
export function holdForRenewal(snapshot: ClusterSnapshot): Decision {
  const running = runningReplacement(snapshot);
  return (running?.isRenewal && awaitSuccessor(snapshot, running.old)) ?? NOTHING;
}

/**
 * A renewal that fails halts nothing, and Talos calls a machine ready although one of its pods has no status. So a fault
 * that only a boot brings out could otherwise take that component from every member.
 */
function awaitComponents(snapshot: ClusterSnapshot, machine: MachineView): Decision | undefined {
  const mayWork = (member: MachineView, name: string): boolean =>
    member.history.hasStaleStatuses === true || isComponentWorking(member, name);
  const [why] = activeMachines(snapshot)
    .filter(({ setId }) => setId === machine.setId)
    .flatMap((peer) =>
      componentsOf(peer)
        .filter((name) => mayWork(machine, name) && !mayWork(peer, name))
        .map((name) => `${name} is not ready on ${peer.hostname}`),
    );
  return why === undefined
    ? undefined
    : waitFor({ on: machine.hostname, cause: 'ControlPlaneUnhealthy', work: 'its renewal', why });
}

/** A new machine gets the template's release, and a renewal must try no other than the one that runs. */
function wouldGetSameMachine(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { cluster } = snapshot;
  return (
    talosVersionState(machine, cluster.spec.talosVersion, machine.wantedSchematic) === 'current' &&
    failedRelease(cluster) === undefined &&
    !observeRollout(snapshot).isWithdrawn &&
    cluster.caRotation?.turnsLeft === undefined
  );
}

function reboot(snapshot: ClusterSnapshot, machine: MachineView): Decision {
  const { id: machineId, hostname, facts } = machine;
  const { bootId, talosVersion: version } = facts ?? {};
  if (bootId === undefined || version === undefined || mayNotBoot(machine)) {
    return waitFor({ on: hostname, cause: 'RenewalUnsafe' });
  }
  const waits =
    drainFirst(snapshot, machine, snapshot.now, 'renewal') ?? awaitRunningBackup(snapshot, hostname);
  if (waits !== undefined) {
    return waits;
  }
  const forfeitLeadership = isLeader(machine) && (controlPlaneSet(snapshot)?.replicas ?? 0) > 1;
  const fields = { machineId, version, bootId, forfeitLeadership };
  const next = step('RebootForRenewal', hostname, "a reboot renews the machine's certificates", fields);
  return { steps: [{ ...next, disruptive: true }], waiting: [] };
}
