/**
 * Takes a machine back to the release in force with Talos's Rollback, which makes the other boot slot the default and
 * reboots. Talos checks nothing, and a second call would select the first slot again. So each boot gets at most one call,
 * and only the version that returns shows the outcome.
 */
import { hasOutage } from '../../machines/machine-outages';
import { mayDisrupt } from '../../quorum/check-membership-change';
import { awaitFreshBackup, awaitRunningBackup, tryBackup } from '../disruption/await-backup';
import { byHostname, whyNotInterrupt } from '../disruption/disruption-safety';
import { begunFirst, drainFirst } from '../disruption/plan-drain';
import { joinContributions, NOTHING, waitFor, type Contribution, type Decision } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step, type StepOf, type WithoutBackup } from '../model/cluster-step';
import type { TalosRollback } from '../model/stored/machine-upgrade';
import { rollbackOfImage, rollbackOfRelease, type WayBack } from '../observe/changes/observe-rollback';
import {
  isRollingBackTalos,
  isUpgrading,
  runningVersionOf,
  talosVersionState,
} from '../observe/changes/observe-talos-versions';
import { holdsLastCopy } from '../observe/etcd/last-copy';
import { observeMembership } from '../observe/etcd/observe-membership';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { isLeader, isMachineReady } from '../observe/health/machine-health';
import { isRemediable } from '../observe/health/unhealthy-machines';
import { rolloutMachines } from '../observe/supply/member-machines';
import { isBack, UPGRADE_LOST_MS } from './plan-talos-upgrade';
import { UPGRADE_LIMIT_MS } from '../../shared/upgrade-limit';
import { findUnfitObstacle, wayBackOf } from '../observe/etcd/unfit-for-restore';

const WORK = 'the rollback of Talos';

/** Follows every rollback, and begins those of unhealthy machines. These are repairs, and wait for no window or drain. */
export function planRepairingRollback(snapshot: ClusterSnapshot): Decision {
  const running = snapshot.machines.find(isRollingBackTalos);
  if (running?.talosRollback !== undefined) {
    return followUp(snapshot, running, running.talosRollback);
  }
  if (snapshot.cluster.bootstrappedAt === undefined) {
    return NOTHING;
  }
  const decisions = [...rolloutMachines(snapshot)].sort(byHostname).flatMap((machine) => {
    const way = findRepair(snapshot, machine);
    return way === undefined ? [] : repair(snapshot, machine, way);
  });
  return decisions.find(({ holds }) => holds !== undefined) ?? joinContributions(decisions);
}

/** Takes back the machine that a waiting restore cannot do without. */
export function planRollbackForRestore(snapshot: ClusterSnapshot): Decision {
  const machine = snapshot.machines.some(isUpgrading) ? undefined : findUnfitObstacle(snapshot);
  const way = machine && wayBackOf(snapshot, machine);
  if (machine === undefined || way === undefined) {
    return NOTHING;
  }
  return hasOutage(machine, 'etcd') ? sendRollback(snapshot, machine, way) : repair(snapshot, machine, way);
}

/** Another repair would reboot the machine into an image that is no longer wanted. */
function findRepair(snapshot: ClusterSnapshot, machine: MachineView): WayBack | undefined {
  if (isUpgrading(machine) || isBack(snapshot, machine)) {
    return undefined;
  }
  const image = rollbackOfImage(snapshot, machine);
  return image !== undefined && !machine.locked && isRemediable(snapshot, machine)
    ? image
    : rollbackOfRelease(snapshot, machine);
}

function repair(snapshot: ClusterSnapshot, machine: MachineView, way: WayBack): Decision {
  const { hostname, role, upgrade } = machine;
  const unsafe = whyNotRestart(snapshot, machine);
  if (unsafe !== undefined) {
    return unsafe;
  }
  const { waiting, ...backup } = holdsLastCopy(snapshot, machine)
    ? tryBackup(snapshot, 'request', machine.history.returnedAt ?? upgrade?.sentAt ?? machine.firstSeenAt)
    : {};
  const running = role === 'control-plane' ? awaitRunningBackup(snapshot, hostname) : undefined;
  const next = waiting ?? running ?? sendRollback(snapshot, machine, { ...way, ...backup });
  return { ...next, holds: `${hostname} returns to Talos ${way.to}` };
}

/** An only member may restart, because its upgrade was accepted with that. One whose etcd is down costs no vote. */
function whyNotRestart(snapshot: ClusterSnapshot, machine: MachineView): Contribution | undefined {
  const { hostname: on, role, facts } = machine;
  if (role === 'worker' || (facts?.etcd === undefined && hasOutage(machine, 'etcd'))) {
    return undefined;
  }
  const terms = { now: snapshot.now, changeInFlight: false, singleMemberCovered: true };
  const verdict = mayDisrupt(observeMembership(snapshot), facts?.etcd?.memberId ?? '', terms);
  if (!verdict.allowed) {
    return waitFor({ on, cause: 'InterruptionUnsafe', work: WORK, refusal: verdict.reason });
  }
  const peers = snapshot.machines.filter((m) => m !== machine && m.facts?.etcd !== undefined);
  const isLastServer =
    facts?.kubernetesReady === true &&
    peers.length > 0 &&
    peers.every((m) => m.facts?.kubernetesReady !== true);
  return isLastServer
    ? waitFor({ on, cause: 'ControlPlaneUnhealthy', work: WORK, why: 'no other API server is ready' })
    : undefined;
}

/** Undoes an unwanted image on a healthy machine, with the care of any planned reboot. */
export function planImageRollback(snapshot: ClusterSnapshot): Decision {
  const machines = rolloutMachines(snapshot);
  const [next] = machines
    .filter((m) => !m.locked && isMachineReady(m) && rollbackOfImage(snapshot, m) !== undefined)
    .sort((a, b) => begunFirst(a, b) || byHostname(a, b));
  const way = next && rollbackOfImage(snapshot, next);
  if (next === undefined || way === undefined || machines.some(isUpgrading)) {
    return NOTHING;
  }
  const unsafe =
    next.role === 'control-plane'
      ? (awaitFreshBackup(snapshot) ??
        whyNotInterrupt(snapshot, next, { action: 'RollBackTalos', what: WORK }))
      : undefined;
  return unsafe ?? drainFirst(snapshot, next, snapshot.now, 'upgrade') ?? sendRollback(snapshot, next, way);
}

function sendRollback(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  terms: WayBack & WithoutBackup,
): Contribution {
  const { id: machineId, hostname, facts } = machine;
  if (facts?.bootId === undefined) {
    return waitFor({ on: hostname, cause: 'BootIdUnknown' });
  }
  const because =
    talosVersionState(machine, terms.version, terms.schematicId) === 'current'
      ? `Talos ${terms.version} does not work on it`
      : `the installed image of Talos ${terms.version} is no longer wanted`;
  const forfeitLeadership = isLeader(machine) && (controlPlaneSet(snapshot)?.replicas ?? 0) > 1;
  const own = { machineId, bootId: facts.bootId, forfeitLeadership };
  const rollback = step('RollBackTalos', hostname, because, { ...terms, ...own });
  return { steps: [{ ...rollback, disruptive: true }], waiting: [] };
}

function followUp(snapshot: ClusterSnapshot, machine: MachineView, rollback: TalosRollback): Decision {
  const { id: machineId, hostname, role, facts } = machine;
  const end = findEnd(snapshot, machine, rollback);
  if (end !== undefined) {
    const followUps = [step('EndTalosRollback', hostname, end.because, { machineId, outcome: end.outcome })];
    return { ...NOTHING, followUps, holds: `the rollback of ${hostname} has ended` };
  }
  const waiting = {
    ...waitFor({ on: hostname, cause: 'RollingBackTalos', to: rollback.to }),
    ...(role === 'control-plane' && { inFlight: `${hostname}: returning to Talos ${rollback.to}` }),
  };
  const isLost =
    facts?.bootId === rollback.bootId &&
    (facts.stage === 'running' || facts.stage === 'booting') &&
    rollback.rebootedAt === undefined &&
    hasTimedOut(snapshot, rollback.sentAt, UPGRADE_LOST_MS);
  if (!isLost || whyNotRestart(snapshot, machine) !== undefined) {
    return waiting;
  }
  const reboot = step('RebootAfterRollback', hostname, 'the outcome of its rollback is unknown', {
    machineId,
  });
  return { ...waiting, steps: [{ ...reboot, disruptive: true }] };
}

function findEnd(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  { version, schematicId, to, bootId, sentAt, rebootedAt = sentAt, answer }: TalosRollback,
): Pick<StepOf<'EndTalosRollback'>, 'outcome' | 'because'> | undefined {
  const running = runningVersionOf(machine);
  const isOverdue = hasTimedOut(snapshot, rebootedAt, UPGRADE_LIMIT_MS);
  if (answer === 'refused' || machine.facts?.contact === 'maintenance') {
    return {
      outcome: 'failed',
      because: answer === 'refused' ? 'Talos refused it' : 'the machine was wiped',
    };
  }
  if (running === undefined || (machine.facts?.bootId ?? bootId) === bootId) {
    return isOverdue ? { outcome: 'failed', because: 'the machine did not come back in time' } : undefined;
  }
  if (talosVersionState(machine, version, schematicId) === 'current') {
    return { outcome: 'started', because: `the machine started Talos ${version}` };
  }
  if (running !== to) {
    return { outcome: 'failed', because: `the machine started Talos ${running}` };
  }
  return isMachineReady(machine) || isOverdue
    ? { outcome: 'returned', because: `returned to Talos ${to}` }
    : undefined;
}
