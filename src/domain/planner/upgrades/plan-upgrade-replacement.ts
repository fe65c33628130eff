/**
 * Gives a one-machine managed control plane a Talos patch release on a new machine, so that its API stays available.
 * This file only begins and ends that. In between, the planners in `membership` replace the machine as in a resize.
 */
import { MINUTE_MS } from '../../shared/units';
import { compareVersions, minorsUp } from '../../version/parse-version';
import { whyNotInstall } from '../disruption/plan-install';
import { type Decision, NOTHING, waitingFor } from '../model/cluster-plan';
import {
  controlPlaneSet,
  isProtected,
  type ClusterSnapshot,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep, type StepOf } from '../model/cluster-step';
import { runningReplacement, type RunningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { findReplacementFailure, ROOM_LIMIT_MS } from '../observe/changes/replacement-failure';
import { whyNotReplace, whyUnwanted } from '../observe/changes/replacement-terms';
import { hasFreshBackup } from '../observe/etcd/observe-backups';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { hasConfig, isMachineReady } from '../observe/health/machine-health';
import { controlPlaneRequests } from '../observe/supply/observe-move';

/** How long a listing of the Node's volumes counts. */
const CLAIMS_FRESH_MS = MINUTE_MS;

/** Makes the machine's upgrade wait for a successor that brings the new version. Undefined if none is on its way. */
export function awaitSuccessor(snapshot: ClusterSnapshot, machine: MachineView): Decision | undefined {
  const running = runningReplacement(snapshot);
  if (running === undefined) {
    return isResizing(snapshot, machine)
      ? waitingFor(machine.hostname, 'the machine that replaces it brings the new Talos version')
      : undefined;
  }
  const awaited = running.request === undefined ? 'waiting for room for' : 'being replaced by';
  const holds = `${awaited} a new machine with Talos ${running.target}`;
  return { ...waitingFor(running.old.hostname, holds), holds: `${running.old.hostname} is ${holds}` };
}

/** Whether a resize or a move replaces the only machine anyway, and has not been waiting too long for its provider. */
function isResizing(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const requests = controlPlaneRequests(snapshot);
  return (
    controlPlaneSet(snapshot)?.replicas === 1 &&
    isMachineReady(machine) &&
    requests.some(({ id, outdated }) => id === machine.requestId && outdated) &&
    requests.every((r) => r.outdated || !hasTimedOut(snapshot, r.createdAt, ROOM_LIMIT_MS))
  );
}

/** Undefined if the machine is to be upgraded in place. */
export function beginReplacement(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  target: string,
): Decision | undefined {
  const { id: machineId, hostname, facts, upgradeReplacement: earlier } = machine;
  const from = facts?.talosVersion ?? target;
  const isPatch = minorsUp(from, target) === 0 && compareVersions(from, target) < 0;
  const isSafe = isMachineReady(machine) && hasFreshBackup(snapshot) && machine.awaitsImage !== true;
  if (!isPatch || !isSafe || earlier?.target === target || whyNotReplace(snapshot, machine) !== undefined) {
    return undefined;
  }
  const because = 'a new machine brings the patch release, so that the Kubernetes API stays available';
  const begin = step('BeginUpgradeReplacement', hostname, because, { machineId, from, to: target });
  const beginning = { steps: [{ ...begin, disruptive: true }], waiting: [] };
  return snapshot.cluster.hiddenNodes ? beginning : unlessHoldingVolumes(snapshot, machine, beginning);
}

/** A tenant's pods can run on a registered Node, and only a reboot keeps their local volumes. */
function unlessHoldingVolumes(
  snapshot: ClusterSnapshot,
  { id: viaMachineId, setId, hostname }: MachineView,
  beginning: Decision,
): Decision | undefined {
  const { holders = [], triedAt = 0, failures } = controlPlaneSet(snapshot)?.turnover?.claims ?? {};
  if (Math.abs(snapshot.now.getTime() - triedAt) >= CLAIMS_FRESH_MS) {
    const because = 'a machine with claimed local volumes is not replaced';
    return { steps: [step('ListClaims', hostname, because, { setId, viaMachineId })], waiting: [] };
  }
  return failures !== undefined || holders.includes(hostname) ? undefined : beginning;
}

type Ending = Pick<StepOf<'EndUpgradeReplacement'>, 'outcome' | 'because'>;

/** Ends a replacement that has failed or is no longer wanted. It does so before a repair could replace the successor. */
export function planReplacementEnd(snapshot: ClusterSnapshot): Decision {
  const running = runningReplacement(snapshot);
  if (running === undefined) {
    return NOTHING;
  }
  const { old, successor, target } = running;
  const ending = findEnding(snapshot, running);
  if (ending === undefined) {
    const isInTheWay = snapshot.providerRoom === 'needed' && !(successor && hasConfig(successor));
    return isInTheWay ? atOnce(old, giveUpSuccessor(snapshot, running, 'its room is needed')) : NOTHING;
  }
  const { outcome, because } = ending;
  const fields = { machineId: old.id, to: target, outcome, schematicId: old.wantedSchematic };
  const end = step('EndUpgradeReplacement', old.hostname, because, fields);
  return atOnce(old, [end, ...giveUpSuccessor(snapshot, running, because)]);
}

function findEnding(snapshot: ClusterSnapshot, running: RunningReplacement): Ending | undefined {
  // The restore has taken the old machine back, because its successor was lost after its removal was requested.
  if (snapshot.cluster.restore?.isFromSurvivor === true) {
    return { outcome: 'halted', because: 'the new machine stopped answering' };
  }
  const unwanted = whyUnwanted(snapshot, running);
  return unwanted === undefined
    ? (findReplacementFailure(snapshot, running) ?? findObstacle(snapshot, running.successor))
    : { outcome: 'withdrawn', because: unwanted };
}

/** These steps change only records. No planner of lower priority acts until they have run. */
const atOnce = ({ hostname }: MachineView, followUps: readonly ClusterStep[]): Decision =>
  followUps.length === 0
    ? NOTHING
    : { ...NOTHING, followUps, holds: `the replacement of ${hostname} is being stopped` };

/** A machine that has booted and may not get its config has no startup limit. */
function findObstacle(snapshot: ClusterSnapshot, successor: MachineView | undefined): Ending | undefined {
  const isBlocked =
    successor?.facts?.contact === 'maintenance' &&
    whyNotInstall(snapshot, successor) !== undefined &&
    hasTimedOut(snapshot, successor.firstSeenAt, ROOM_LIMIT_MS);
  if (!isBlocked) {
    return undefined;
  }
  return successor.imageReplacement === undefined
    ? { outcome: 'in-place', because: 'the new machine cannot join' }
    : { outcome: 'halted', because: `the new machine ${successor.hostname} could not install its image` };
}

/** A restore or a larger control plane may need the machine, so `planScaleDown` decides then. */
function giveUpSuccessor(
  snapshot: ClusterSnapshot,
  { request, successor }: RunningReplacement,
  because: string,
): ClusterStep[] {
  const mayBeNeeded = snapshot.cluster.restore !== undefined || controlPlaneSet(snapshot)?.replicas !== 1;
  return request === undefined || mayBeNeeded || (successor !== undefined && isProtected(successor))
    ? []
    : [step('RequestDeprovision', request.name, because, { requestId: request.id })];
}
