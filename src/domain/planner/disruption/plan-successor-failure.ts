/**
 * What upgrades, resizes and moves do when a new machine fails: it leaves, the old machines stay, and the cluster keeps the
 * evidence. A release halts at its first failure, and a resize or a move after as many attempts as a repair has.
 */
import { type Decision, NOTHING } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep, type FailureRecord } from '../model/cluster-step';
import type { FailedAttempts, FailedChanges, FailedRelease, Failure } from '../model/failed-changes';
import { findCause } from '../observe/changes/blame';
import { findFailedComponent, formerRelease, isReleaseProven } from '../observe/changes/observe-release';
import {
  failedMove,
  failedRelease,
  failedResize,
  haltedRelease,
  isAttemptedAfter,
} from '../observe/changes/standing-failures';
import { isVoter } from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import { hasConfig } from '../observe/health/machine-health';
import { whyNeeded } from '../observe/health/needed-machines';
import { hasWorkingComponents } from '../observe/health/observe-components';
import {
  findInterruptedTrial,
  findSuccessorFailure,
  type SuccessorFailure,
} from '../observe/supply/successor-failure';
import { MAX_RETRIES } from '../observe/health/unhealthy-machines';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { whyUnwanted } from '../observe/changes/replacement-terms';
import { talosVersionState } from '../observe/changes/observe-talos-versions';
import { compareVersions } from '../../versions/parse-version';
import { activeMachines } from '../observe/supply/member-machines';
import { findBrokenPredecessor } from '../observe/supply/broken-predecessor';

/** The next attempt is requested just after a failure, and another clock may date it before. */
const SAME_MOMENT_MS = 30_000;

/** It acts before a repair could replace the new machine. Its steps change only records. */
export function planSuccessorFailure(snapshot: ClusterSnapshot): Decision {
  const running = runningReplacement(snapshot);
  if (running !== undefined && whyUnwanted(snapshot, running) !== undefined) {
    return NOTHING;
  }
  if (findBrokenPredecessor(snapshot) !== undefined) {
    return NOTHING;
  }
  const failure = findSuccessorFailure(snapshot);
  const followUps = failure === undefined ? updateEvidence(snapshot) : handleFailure(snapshot, failure);
  return followUps.length === 0
    ? NOTHING
    : { ...NOTHING, followUps, holds: 'a failed change is being recorded' };
}

function handleFailure(snapshot: ClusterSnapshot, failure: SuccessorFailure): readonly ClusterStep[] {
  const { failed, bringsRelease, change, message, successors } = failure;
  // Only its owner wipes a listed machine.
  if (failed.request === undefined || (failed.machine && mustStay(snapshot, failed.machine))) {
    const isRecorded =
      change !== 'upgrade' &&
      change !== 'renewal' &&
      (!bringsRelease || haltedRelease(snapshot.cluster) !== undefined);
    return isRecorded ? [] : [step('RecordFailedChanges', failed.name, message, recordOf(snapshot, failure))];
  }
  const giveUp = giveUpSuccessor(snapshot, failure);
  const hasHalted = 'failedChanges' in giveUp && giveUp.event === 'ResizeHalted';
  const unused = successors.filter(
    (one) => hasHalted && one !== failed && !(one.machine && hasConfig(one.machine)),
  );
  return [
    giveUp,
    ...unused.flatMap(({ name, request }) =>
      request ? step('RequestDeprovision', name, 'the resize has halted', { requestId: request.id }) : [],
    ),
  ];
}

/** Whether the control plane needs one of its components, or it is etcd's only member. */
function mustStay(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const membership = observeMembership(snapshot);
  const voters = membership.known ? membership.members.filter(({ isLearner }) => !isLearner) : [];
  const isOnlyVoter = voters.length === 1 && voters[0]?.machineId === machine.id;
  return isOnlyVoter || whyNeeded(snapshot, machine) !== undefined;
}

export function giveUpSuccessor(snapshot: ClusterSnapshot, failure: SuccessorFailure): ClusterStep {
  const { failed, message } = failure;
  return step('GiveUpSuccessor', failed.name, message, {
    requestId: failed.request?.id ?? '',
    ...recordOf(snapshot, failure),
  });
}

function recordOf(snapshot: ClusterSnapshot, failure: SuccessorFailure): FailureRecord {
  const { cluster } = snapshot;
  const { change, bringsRelease, olds, failed } = failure;
  const evidence = evidenceOf(snapshot, failure, failed.machine);
  const isNewHalt = bringsRelease && haltedRelease(cluster) === undefined;
  const release = isNewHalt
    ? { ...releaseFailure(snapshot, evidence, failed.machine), onSuccessor: true as const }
    : withFailedReturn(snapshot, failure);
  const attempts =
    change === 'resize' || change === 'move' ? { [change]: countAttempt(snapshot, failure, evidence) } : {};
  const failedChanges: FailedChanges = {
    ...cluster.failedChanges,
    ...(release && { release }),
    ...attempts,
    ...(change === 'renewal' && { renewal: evidence }),
  };
  const halted = change === 'resize' && failedChanges.resize?.halt ? 'ResizeHalted' : undefined;
  return {
    failedChanges,
    event: halted ?? (isNewHalt ? 'RolledBack' : 'SuccessorFailed'),
    keptRequestIds: olds.flatMap(({ requestId }) => requestId ?? []),
  };
}

function withFailedReturn(
  { cluster }: ClusterSnapshot,
  { change, olds, failed }: SuccessorFailure,
): FailedRelease | undefined {
  const release = change === 'return' ? failedRelease(cluster) : undefined;
  const requests = { oldRequestId: olds[0]?.requestId ?? '', requestId: failed.request?.id ?? '' };
  return release && { ...release, replacement: { ...requests, hasFailed: true } };
}

function evidenceOf(
  snapshot: ClusterSnapshot,
  { symptom, message }: Pick<Failure, 'symptom' | 'message'>,
  machine: MachineView | undefined,
): Failure {
  const { blame } = findCause(snapshot, { kind: 'machine', symptom, failed: machine && [machine] });
  const cause = blame === 'change' ? 'platform' : 'tenant';
  return { at: snapshot.now, generation: snapshot.cluster.generation, symptom, cause, message };
}

function releaseFailure(
  snapshot: ClusterSnapshot,
  evidence: Failure,
  tried: MachineView | undefined,
): FailedRelease {
  const { cluster } = snapshot;
  const earlier = failedRelease(cluster);
  const workingVersion = formerRelease(snapshot, tried) ?? cluster.failedChanges?.release?.workingVersion;
  return {
    ...evidence,
    talosVersion: cluster.spec.talosVersion,
    ...(workingVersion !== undefined && { workingVersion }),
    ...(earlier?.onSuccessor && { onSuccessor: true }),
  };
}

/** Machines that were requested together count as one attempt. */
function countAttempt(
  snapshot: ClusterSnapshot,
  failure: SuccessorFailure,
  evidence: Failure,
): FailedAttempts {
  const { change, failed } = failure;
  const earlier = change === 'move' ? failedMove(snapshot.cluster) : failedResize(snapshot.cluster);
  const createdMs = failed.request?.createdAt.getTime() ?? Infinity;
  const isCounted = earlier !== undefined && createdMs < earlier.at.getTime() - SAME_MOMENT_MS;
  const attempts = (earlier?.attempts ?? 0) + (isCounted ? 0 : 1);
  const halts = attempts > MAX_RETRIES || wouldFailAgain(snapshot, failure);
  return {
    ...evidence,
    ...(isCounted && { at: earlier.at }),
    attempts,
    ...(halts && { halt: sizeToKeep(snapshot, failure) }),
  };
}

/** After a release has failed, the next machine gets the last working one, if there is any. */
function wouldFailAgain(
  { cluster }: ClusterSnapshot,
  { bringsRelease, symptom, failed }: SuccessorFailure,
): boolean {
  if (bringsRelease) {
    return haltedRelease(cluster) !== undefined && cluster.workingRelease === undefined;
  }
  const { configHash, desiredConfigHash } = failed.machine ?? {};
  return (symptom === 'Overloaded' || symptom === 'BootBlocked') && configHash === desiredConfigHash;
}

/** The control plane keeps the members that it has. An even number grows by one, and never shrinks. */
function sizeToKeep(
  snapshot: ClusterSnapshot,
  { olds, successors, failed }: SuccessorFailure,
): NonNullable<FailedAttempts['halt']> {
  const membership = observeMembership(snapshot);
  const proven = successors.filter(
    ({ machine }) =>
      machine !== failed.machine &&
      machine &&
      isVoter(membership, machine.id) &&
      hasWorkingComponents(machine),
  );
  const members = olds.length + proven.length;
  const wanted = Math.max(controlPlaneSet(snapshot)?.replicas ?? 1, olds.length);
  const shape = snapshot.requests.find(({ id }) => id === olds[0]?.requestId)?.formerShape;
  return { replicas: Math.min(wanted, members + 1 - (members % 2)), ...(shape && { shape }) };
}

/** Keeps a member's failed upgrade in place on the cluster, because a repair would remove it with the machine. */
function updateEvidence(snapshot: ClusterSnapshot): readonly ClusterStep[] {
  const { cluster, machines } = snapshot;
  const start = findInterruptedTrial(snapshot);
  if (start !== undefined) {
    return [step('RecordFailedChanges', start.failed.name, start.message, recordOf(snapshot, start))];
  }
  const { name, failedChanges, spec } = cluster;
  const standing = failedRelease(cluster);
  const tried = machines.find(
    ({ role, upgrade }) =>
      role === 'control-plane' &&
      upgrade?.kind === 'upgrade' &&
      upgrade.failure !== undefined &&
      upgrade.target === spec.talosVersion &&
      (standing === undefined || standing.at < upgrade.sentAt),
  );
  if (tried === undefined && failedChanges?.release === undefined) {
    return [];
  }
  if (isReleaseProven(snapshot)) {
    const because = `a machine works with Talos ${spec.talosVersion}`;
    const rest = { ...failedChanges, release: undefined };
    // After a return to an earlier release, the newer one has still failed.
    return failedChanges?.release &&
      compareVersions(failedChanges.release.talosVersion, spec.talosVersion) <= 0
      ? [step('RecordFailedChanges', name, because, { failedChanges: rest })]
      : [];
  }
  if (tried?.upgrade?.failure === undefined) {
    return haltAgain(snapshot);
  }
  const { sentAt: at, failure: symptom } = tried.upgrade;
  const message = `the upgrade of ${tried.hostname} failed`;
  const evidence = { ...evidenceOf(snapshot, { symptom, message }, tried), at };
  const component = findFailedComponent(snapshot, tried);
  const release = { ...releaseFailure(snapshot, evidence, tried), ...(component && { component }) };
  return [
    step('RecordFailedChanges', tried.hostname, message, { failedChanges: { ...failedChanges, release } }),
  ];
}

/** A retry cannot upgrade a member that still has the failed release, so it must not end the halt. */
function haltAgain(snapshot: ClusterSnapshot): readonly ClusterStep[] {
  const { cluster, now } = snapshot;
  const failure = failedRelease(cluster);
  if (failure === undefined || haltedRelease(cluster) !== undefined) {
    return [];
  }
  const member = activeMachines(snapshot).find(
    (m) =>
      m.role === 'control-plane' &&
      talosVersionState(m, failure.talosVersion, m.wantedSchematic) === 'current' &&
      isAttemptedAfter(cluster, m.upgrade?.sentAt ?? m.configAppliedAt ?? now),
  );
  if (member === undefined) {
    return [];
  }
  // The new attempt gives the member another successor, if its last one has failed.
  const replacement = failure.replacement?.hasFailed === true ? undefined : failure.replacement;
  const failedChanges = { ...cluster.failedChanges, release: { ...failure, at: now, replacement } };
  const because = `${member.hostname} already runs Talos ${failure.talosVersion}, and does not work`;
  // Only the event lets the member be taken back, which a retry from release 0.8.0 did not ask for.
  const event = cluster.takesBackSince && { event: 'RolledBack' as const };
  return [step('RecordFailedChanges', member.hostname, because, { failedChanges, ...event })];
}
