/** The one rule for when a new control-plane machine has failed. Tenants read the messages, so they name no provider's error. */
import { hasOutage } from '../../../machines/machine-outages';
import { isQuorate } from '../../../quorum/etcd-membership';
import { oncePer } from '../../../shared/once-per';
import { MINUTE_MS } from '../../../shared/units';
import {
  controlPlaneSet,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import type { Symptom } from '../../model/failed-changes';
import { currentRejection } from '../changes/config-status';
import { waitsForReboot } from '../changes/waits-for-reboot';
import { isChangeInFlight } from '../changes/observe-config-change';
import { formerRelease, isReleaseProven, runsTarget } from '../changes/observe-release';
import { failedRelease, haltedRelease } from '../changes/standing-failures';
import { findBrokenPair } from '../etcd/broken-pair';
import { isVoter } from '../etcd/control-plane-removals';
import { observeMembership } from '../etcd/observe-membership';
import { hasTimedOut } from '../health/has-timed-out';
import { hasConfig } from '../health/machine-health';
import { lacksDiscovery } from '../health/observe-discovery';
import { BOOT_BLOCKED, healthProblems, startupLimitOf } from '../health/unhealthy-machines';
import { isProviderOffline } from './observe-requests';
import { observeSuccession, type Succession, type Successor } from './observe-succession';
import { findDefect, judgeSuccessor, type Defect } from './observe-successor';
import { isBeingRemoved } from './read-departure';
import { runningVersionOf } from '../changes/observe-talos-versions';

/** How long a voter may take to pass its checks. Two voters tolerate no failure. */
export const SECOND_VOTER_LIMIT_MS = 10 * MINUTE_MS;
/** How long a change waits for room, or for another obstacle to end. */
export const ROOM_LIMIT_MS = 10 * MINUTE_MS;

interface Fault {
  readonly symptom: Symptom;
  /** It continues the sentence "the new machine NAME". */
  readonly words: string;
}

export interface SuccessorFailure extends Succession {
  readonly failed: Successor;
  readonly symptom: Symptom;
  readonly message: string;
  /** It had the template's Talos release, with which no member works. */
  readonly bringsRelease: boolean;
}

/** The limits count only phases that go on during a pause, so a pause fails no machine. */
export const findSuccessorFailure = oncePer((snapshot: ClusterSnapshot): SuccessorFailure | undefined => {
  const succession = observeSuccession(snapshot);
  return succession?.successors
    .flatMap((failed) => {
      const bringsRelease = hasUnprovenRelease(snapshot, succession, failed);
      const fault = isOnTrial(snapshot, succession, failed, bringsRelease)
        ? findFault(snapshot, succession, failed, bringsRelease)
        : undefined;
      const message = `the new machine ${failed.name} ${fault?.words}`;
      return fault ? { ...succession, failed, symptom: fault.symptom, message, bringsRelease } : [];
    })
    .at(0);
});

/** The new member that is the first to run a release, until it works or fails. No other joins meanwhile. */
export function findReleaseTester(snapshot: ClusterSnapshot): MachineView | undefined {
  const isOpen = haltedRelease(snapshot.cluster) === undefined && !isReleaseProven(snapshot);
  const succession = isOpen ? observeSuccession(snapshot) : undefined;
  const isTester = (one: Successor): boolean =>
    one.machine !== undefined &&
    hasConfig(one.machine) &&
    succession !== undefined &&
    hasUnprovenRelease(snapshot, succession, one) &&
    isOnTrial(snapshot, succession, one, true);
  return succession?.successors.find(isTester)?.machine;
}

/**
 * Finds a machine that has failed with a new release, although it is in no succession: it belongs to a restore, or is
 * being removed for another reason. It is evidence against the release all the same.
 */
export function findInterruptedTrial(snapshot: ClusterSnapshot): SuccessorFailure | undefined {
  const { cluster, machines, requests } = snapshot;
  if (haltedRelease(cluster) !== undefined) {
    return undefined;
  }
  const succession = { change: 'join', olds: [], successors: [] } as const;
  const failed = machines
    .filter((machine) => machine.role === 'control-plane' && hasNeverWorked(snapshot, machine))
    .map((machine) => ({
      name: machine.hostname,
      machine,
      request: requests.find(({ id }) => id === machine.requestId),
    }))
    .filter(({ request }) => request !== undefined && request.isAtLostSite !== true)
    .filter(({ request }) => isBeingRemoved(request) || observeSuccession(snapshot) === undefined)
    .find(
      (one) => hasUnprovenRelease(snapshot, succession, one) && isOnTrial(snapshot, succession, one, true),
    );
  const message = `the new machine ${failed?.name} did not become healthy`;
  return failed && { ...succession, failed, symptom: 'NotStarted', message, bringsRelease: true };
}

function hasNeverWorked(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { history, facts, configAppliedAt, removal } = machine;
  if (history.healthyAt !== undefined || configAppliedAt === undefined || removal?.failedAt !== undefined) {
    return false;
  }
  const podsDownSince = history.outages?.pods?.since;
  return facts?.contact === 'unreachable'
    ? hasTimedOut(snapshot, configAppliedAt, SECOND_VOTER_LIMIT_MS)
    : podsDownSince !== undefined && hasTimedOut(snapshot, podsDownSince, SECOND_VOTER_LIMIT_MS / 2);
}

function hasUnprovenRelease(
  snapshot: ClusterSnapshot,
  { change }: Succession,
  { machine, request }: Successor,
): boolean {
  if (change === 'join' && machine?.history.healthyAt !== undefined) {
    return false;
  }
  if (change !== 'upgrade' && (formerRelease(snapshot, machine) === undefined || isReleaseProven(snapshot))) {
    return false;
  }
  if (machine === undefined || !hasConfig(machine)) {
    return snapshot.cluster.workingRelease === undefined;
  }
  return runningVersionOf(machine) === undefined
    ? change === 'upgrade' || wasInstalledWithTarget(snapshot, machine, request)
    : runsTarget(snapshot, machine);
}

/** A machine that does not answer has the release of its config, which a sync may have changed since. */
function wasInstalledWithTarget(
  { cluster }: ClusterSnapshot,
  machine: MachineView,
  request: MachineRequestView | undefined,
): boolean {
  const { configHash = machine.desiredConfigHash, desiredConfigHash, hasWorkingRelease } = machine;
  const wanted = cluster.spec.talosVersion;
  const hasTarget =
    (machine.configTalos ?? wanted) === wanted &&
    (configHash === desiredConfigHash || request?.talosVersion === wanted);
  return hasTarget && !hasWorkingRelease;
}

/** Repairs deal with the faults of a member that has worked, and with a joining machine that brings no new release. */
function isOnTrial(
  { cluster }: ClusterSnapshot,
  { change, successors }: Succession,
  successor: Successor,
  bringsRelease: boolean,
): boolean {
  const { machine, request } = successor;
  // An upgrade in place has its own limit and its own halt.
  if (machine?.upgrade?.kind === 'upgrade') {
    return false;
  }
  if (change === 'join') {
    const failedAt = failedRelease(cluster)?.at;
    return bringsRelease && (failedAt === undefined || (request?.createdAt ?? failedAt) <= failedAt);
  }
  const isBrokenMember =
    machine?.history.healthyAt !== undefined && (machine.gone || hasOutage(machine, 'machine'));
  return bringsRelease || successor === successors[0] || !isBrokenMember;
}

function findFault(
  snapshot: ClusterSnapshot,
  { change, olds }: Succession,
  { request, machine }: Successor,
  bringsRelease: boolean,
): Fault | undefined {
  if (machine === undefined) {
    const isOptional = bringsRelease || change === 'renewal';
    return isOptional && request !== undefined ? whyNoMachine(snapshot, request) : undefined;
  }
  return whyNotInstalled(machine) ?? whyLost(snapshot, machine) ?? whyNotRunning(snapshot, machine, olds);
}

/** Whether the provider has not tried to boot the machine, for lack of room or of an agent. */
export const isUntried = (request: MachineRequestView): boolean =>
  request.lacksCapacity === true ||
  request.neverClaimed ||
  (isProviderOffline(request) && request.phase !== 'Provisioned');

/** When a request left its provider's queue, which is now if it still waits there. The queue ends with the heartbeats. */
export function leftQueueAt({ now }: ClusterSnapshot, request: MachineRequestView): Date {
  const { neverClaimed, createdAt, firstClaimedAt = createdAt, providerSeenAt = createdAt } = request;
  if (!neverClaimed) {
    return firstClaimedAt;
  }
  return isProviderOffline(request) ? new Date(Math.max(createdAt.getTime(), providerSeenAt.getTime())) : now;
}

/** Some providers fail a request whose machine does not boot. */
function whyNoMachine(snapshot: ClusterSnapshot, request: MachineRequestView): Fault | undefined {
  const isOver =
    request.givenUp || hasTimedOut(snapshot, leftQueueAt(snapshot, request), startupLimitOf(snapshot));
  return isOver && !isUntried(request) ? { symptom: 'NotStarted', words: 'did not start' } : undefined;
}

/** A machine that has lost its link is restarted first, so that it can be given up without a wipe. */
function whyNotInstalled(machine: MachineView): Fault | undefined {
  const { facts, configRejection, rejoin, newPatches, configHash, desiredConfigHash } = machine;
  const hasFailed = configRejection?.failedInstalls !== undefined || rejoin?.askedAt !== undefined;
  const triesPatchesNext =
    newPatches === 'needed' && ![configHash, configRejection?.hash].includes(desiredConfigHash);
  return hasFailed && !triesPatchesNext && facts?.contact === 'maintenance'
    ? { symptom: 'NotInstalled', words: 'could not install Talos' }
    : undefined;
}

function whyLost(snapshot: ClusterSnapshot, machine: MachineView): Fault | undefined {
  const wasMember = machine.history.memberId !== undefined && hasOutage(machine, 'silence');
  const isLost = machine.gone || wasMember || findBrokenPair(snapshot)?.lost === machine;
  return isLost && !machine.remediationPaused ? { symptom: 'Lost', words: 'stopped answering' } : undefined;
}

function whyNotRunning(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  olds: readonly MachineView[],
): Fault | undefined {
  // Without a quorum, a machine that does not join says nothing about itself.
  const membership = observeMembership(snapshot);
  if (!membership.known || !isQuorate(membership.members)) {
    return undefined;
  }
  if (!isVoter(membership, machine.id)) {
    return whyNoVoter(snapshot, machine);
  }
  const defects =
    olds.length === 0 ? [findDefect(machine, undefined)] : olds.map((old) => findDefect(machine, old));
  const defect = defects.find((one) => one !== undefined);
  return defect !== undefined && hasLasted(snapshot, machine, defect)
    ? { symptom: defect.symptom, words: `did not take over, because ${defect.message}` }
    : whyTrialFailed(snapshot, machine, defect);
}

/** A component that crashes as the leader is ready between its crashes, so it has no outage that could last. */
function whyTrialFailed(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  defect: Defect | undefined,
): Fault | undefined {
  const problem = isChangeInFlight(snapshot, machine) ? undefined : judgeSuccessor(snapshot, machine);
  if (problem === undefined || problem.isAdvancing === true) {
    return undefined;
  }
  const starts = Object.values(machine.history.runs ?? {}).map(({ changedAt }) => changedAt);
  const isOverdue =
    defect === undefined && starts.every((at) => hasTimedOut(snapshot, at, SECOND_VOTER_LIMIT_MS));
  return problem.isFinal === true || isOverdue
    ? { symptom: 'ComponentDown', words: `did not take over, because its ${problem.message}` }
    : undefined;
}

/** A boot that an extension blocks counts too, because the image may be the cause. */
function whyNoVoter(snapshot: ClusterSnapshot, machine: MachineView): Fault | undefined {
  if (
    currentRejection(machine)?.rolledBack === true ||
    (waitsForReboot(machine) && isStartOver(snapshot, machine))
  ) {
    return { symptom: 'NotStarted', words: 'did not become healthy' };
  }
  const set = controlPlaneSet(snapshot);
  const problem = set && healthProblems(snapshot, set).find((one) => one.machine === machine);
  if (problem?.overdue !== true || machine.remediationPaused || lacksDiscovery(snapshot, machine)) {
    return undefined;
  }
  return {
    symptom: problem.reason === BOOT_BLOCKED ? 'BootBlocked' : 'NotStarted',
    words: 'did not become healthy',
  };
}

const isStartOver = (snapshot: ClusterSnapshot, { configAppliedAt, firstSeenAt }: MachineView): boolean =>
  hasTimedOut(snapshot, configAppliedAt ?? firstSeenAt, startupLimitOf(snapshot));

function hasLasted(snapshot: ClusterSnapshot, machine: MachineView, defect: Defect): boolean {
  const since = startOfDefect(machine, defect);
  return (
    since !== undefined &&
    !isChangeInFlight(snapshot, machine) &&
    hasTimedOut(snapshot, since, SECOND_VOTER_LIMIT_MS)
  );
}

/** When a voter's time limit began to run. Undefined until its outage is confirmed. */
export function startOfDefect(
  { configAppliedAt, history }: MachineView,
  { symptom }: Defect,
): Date | undefined {
  const { serving, pods, extension, machine: fault } = history.outages ?? {};
  const outages = {
    ComponentDown: [pods, serving, fault],
    BootBlocked: [extension],
    Overloaded: undefined,
    NotReady: undefined,
  }[symptom];
  const confirmed = outages?.flatMap((outage) => (outage?.confirmed === true ? outage.since.getTime() : []));
  if (confirmed?.length === 0) {
    return undefined;
  }
  const changes = [configAppliedAt, history.progressAt].map((at) => at?.getTime() ?? 0);
  return new Date(Math.max(...changes, confirmed === undefined ? 0 : Math.min(...confirmed)));
}
