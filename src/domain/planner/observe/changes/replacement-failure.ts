/** Why a new machine cannot bring a Talos upgrade. Tenants read the messages, so they name no provider's error. */
import { hasOutage } from '../../../machines/machine-outages';
import { isQuorate } from '../../../quorum/etcd-membership';
import { MINUTE_MS } from '../../../shared/units';
import { sameVersion } from '../../../version/parse-version';
import {
  controlPlaneSet,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { findBrokenPair } from '../etcd/broken-pair';
import { isVoter } from '../etcd/leaving-machines';
import { observeMembership } from '../etcd/observe-membership';
import { hasTimedOut } from '../health/has-timed-out';
import { BOOT_BLOCKED, healthProblems, startupLimitOf } from '../health/unhealthy-machines';
import { isProviderOffline } from '../supply/observe-requests';
import { currentRejection } from './config-status';
import type { RunningReplacement } from './observe-upgrade-replacement';

/** How long an upgrade waits for room, or for another obstacle to end, before it reboots the machine instead. */
export const ROOM_LIMIT_MS = 10 * MINUTE_MS;
/** How long a voter may take to start its API server. Two voters tolerate no failure. */
export const SECOND_VOTER_LIMIT_MS = 10 * MINUTE_MS;

export interface ReplacementFailure {
  /** The upgrade is `halted` if the new image may be at fault, because a reboot into it could end the cluster. */
  readonly outcome: 'in-place' | 'halted';
  readonly because: string;
}

const inPlace = (because: string): ReplacementFailure => ({ outcome: 'in-place', because });
const halted = (because: string): ReplacementFailure => ({ outcome: 'halted', because });
const NO_ROOM = inPlace('no additional machine is available');

/** The limits count only phases that go on during a pause, so a pause fails no replacement. */
export function findReplacementFailure(
  snapshot: ClusterSnapshot,
  { at, target, request, successor }: RunningReplacement,
): ReplacementFailure | undefined {
  if (request === undefined) {
    return snapshot.providerRoom !== 'spare' && hasTimedOut(snapshot, at, ROOM_LIMIT_MS)
      ? NO_ROOM
      : undefined;
  }
  if (successor === undefined) {
    return whyNoMachine(snapshot, request);
  }
  const unfit = whyUnfit(successor, target);
  if (unfit !== undefined) {
    return inPlace(unfit);
  }
  const fault = whyNotInstalled(successor) ?? whyNotRunning(snapshot, successor);
  return fault === undefined ? undefined : halted(`the new machine ${successor.hostname} ${fault}`);
}

/** Some providers fail a request whose machine does not boot, so only a lack of room or of an agent clears the image. */
function whyNoMachine(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
): ReplacementFailure | undefined {
  const { lacksCapacity, neverClaimed, givenUp, createdAt, phase } = request;
  const isUntried =
    lacksCapacity === true || neverClaimed || (isProviderOffline(request) && phase !== 'Provisioned');
  if (!givenUp && !hasTimedOut(snapshot, createdAt, isUntried ? ROOM_LIMIT_MS : startupLimitOf(snapshot))) {
    return undefined;
  }
  return isUntried ? NO_ROOM : halted(`the new machine ${request.name} did not start`);
}

/** Talos skips the installer if it is on the disk already, unless the machine first gets another image. */
function keptVersionOf(successor: MachineView): string | undefined {
  const { facts, imageReplacement, wantedSchematic } = successor;
  if (facts?.contact !== 'maintenance') {
    return facts?.talosVersion;
  }
  const getsImage =
    imageReplacement !== undefined || (wantedSchematic ?? facts.schematicId) !== facts.schematicId;
  return facts.isInstalled === true && facts.lacksBootLoader !== true && !getsImage
    ? facts.talosVersion
    : undefined;
}

/** These faults are not the image's. The old machine verifies a tenant's new patch, and can roll it back. */
function whyUnfit(successor: MachineView, target: string): string | undefined {
  if (!sameVersion(keptVersionOf(successor) ?? target, target)) {
    return `new machines do not come with Talos ${target}`;
  }
  const rejection = currentRejection(successor);
  const isRejected = rejection !== undefined && rejection.failedInstalls === undefined;
  return isRejected || successor.facts?.apiServerRejectsFlags === true
    ? 'the new machine rejected its config'
    : undefined;
}

/** A machine that has lost its link is restarted first, so that it can be given up without a wipe. */
function whyNotInstalled({ facts, configRejection, rejoin }: MachineView): string | undefined {
  const hasFailed = configRejection?.failedInstalls !== undefined || rejoin?.askedAt !== undefined;
  return hasFailed && facts?.contact === 'maintenance' ? 'could not install Talos' : undefined;
}

function whyNotRunning(snapshot: ClusterSnapshot, successor: MachineView): string | undefined {
  const { id, gone, history } = successor;
  const wasMember = history.memberId !== undefined && hasOutage(successor, 'silence');
  if (gone || wasMember || findBrokenPair(snapshot)?.lost === successor) {
    return 'stopped answering';
  }
  // Without a quorum, a machine that does not join says nothing about its image.
  const membership = observeMembership(snapshot);
  if (!membership.known || !isQuorate(membership.members)) {
    return undefined;
  }
  if (isVoter(membership, id) && lacksApiServer(snapshot, successor)) {
    return 'did not start its API server';
  }
  return isUnhealthyByItself(snapshot, successor) ? 'did not become healthy' : undefined;
}

/** A boot that an extension blocks counts too, because the new image may be the cause. */
function isUnhealthyByItself(snapshot: ClusterSnapshot, successor: MachineView): boolean {
  const set = controlPlaneSet(snapshot);
  const problem = set && healthProblems(snapshot, set).find(({ machine }) => machine === successor);
  return problem?.overdue === true && (!problem.isTenantControlled || problem.reason === BOOT_BLOCKED);
}

function lacksApiServer(snapshot: ClusterSnapshot, successor: MachineView): boolean {
  const { configAppliedAt, configChange, history } = successor;
  const starts = [configAppliedAt, history.progressAt, history.outages?.serving?.since];
  return (
    hasOutage(successor, 'serving') &&
    configChange === undefined &&
    starts.every((since) => since === undefined || hasTimedOut(snapshot, since, SECOND_VOTER_LIMIT_MS))
  );
}
