/**
 * Gives a one-machine managed control plane a Talos patch release on a new machine, so that its API stays available.
 * A renewal replaces it in the same way. This file only begins and ends that. In between, the planners in `membership` replace the machine as in a resize.
 */
import { MINUTE_MS } from '../../shared/units';
import { findReplacementObstacle, isPatchUpgrade } from '../../clusters/upgrade-by-replacement';
import { awaitWaivedBackup } from '../disruption/await-backup';
import { whyNotInstall } from '../disruption/plan-install';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import {
  controlPlaneSet,
  isProtected,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep, type StepOf } from '../model/cluster-step';
import { runningReplacement, type RunningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { lacksRoom, whyUnfit } from '../observe/changes/upgrade-obstacles';
import { failedRelease } from '../observe/changes/standing-failures';
import { leftQueueAt, ROOM_LIMIT_MS } from '../observe/supply/successor-failure';
import { giveUpSuccessor } from '../disruption/plan-successor-failure';
import { observeSuccession } from '../observe/supply/observe-succession';
import type { Symptom } from '../model/failed-changes';
import { whyNotReplace, whyUnwanted } from '../observe/changes/replacement-terms';
import { hasFreshBackup } from '../observe/etcd/observe-backups';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { hasConfig, isMachineReady } from '../observe/health/machine-health';
import { controlPlaneRequests } from '../observe/supply/observe-move';
import { awaitsListAfterRestore } from '../observe/supply/observe-successor';
import type { WaitOf } from '../model/wait';

/** How long a listing of the Node's volumes counts. */
const CLAIMS_FRESH_MS = MINUTE_MS;

/** Makes the machine's upgrade wait for its successor. Undefined if none is on its way. */
export function awaitSuccessor(snapshot: ClusterSnapshot, machine: MachineView): Decision | undefined {
  const running = runningReplacement(snapshot);
  if (running === undefined) {
    return isResizing(snapshot, machine)
      ? waitFor({ on: machine.hostname, cause: 'UpgradeAwaitsResize' })
      : undefined;
  }
  const { old, target, request, isRenewal } = running;
  const wait: WaitOf<'UpgradeByReplacement'> = {
    on: old.hostname,
    cause: 'UpgradeByReplacement',
    target,
    hasRoom: request !== undefined || awaitsListAfterRestore(snapshot),
    ...(isRenewal && { isRenewal }),
  };
  return { ...waitFor(wait), holds: `${old.hostname} is ${describeReplacement(wait)}` };
}

export const describeReplacement = ({ target, hasRoom, isRenewal }: WaitOf<'UpgradeByReplacement'>): string =>
  `${hasRoom ? 'being replaced by' : 'waiting for room for'} a new machine ${isRenewal ? 'for its renewal' : `with Talos ${target}`}`;

/** Whether a resize or a move is under way, and has not been waiting too long for its provider. */
export function isResizing(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const requests = controlPlaneRequests(snapshot);
  const isComing = (request: MachineRequestView): boolean =>
    !request.outdated && !hasTimedOut(snapshot, leftQueueAt(snapshot, request), ROOM_LIMIT_MS);
  return (
    isMachineReady(machine) &&
    requests.some(({ outdated }) => outdated) &&
    (requests.every(({ outdated }) => outdated) || requests.some(isComing))
  );
}

/** Undefined if the machine is to be upgraded in place. */
export function beginReplacement(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  target: string,
): Decision | undefined {
  const { hostname, facts, upgradeReplacement: earlier } = machine;
  const from = facts?.talosVersion ?? target;
  if (mustNotReboot(snapshot)) {
    const obstacle = whyNotReplaceable(snapshot, machine) ?? whyUnprotected(snapshot);

    return (
      (obstacle === undefined ? begin(snapshot, machine, { from, to: target }) : undefined) ??
      waitFor({ on: hostname, cause: 'NewMachine', machine, target, obstacle: obstacle ?? MAY_HOLD_VOLUME })
    );
  }
  const isPatch = isPatchUpgrade(from, target);
  const hasTried = earlier?.target === target && earlier.isRenewal !== true;
  if (!isPatch || hasTried || whyNotReplaceable(snapshot, machine) !== undefined) {
    return undefined;
  }
  return hasFreshBackup(snapshot)
    ? begin(snapshot, machine, { from, to: target })
    : awaitWaivedBackup(snapshot);
}

/** Undefined if the machine is to reboot instead. */
export function beginRenewalReplacement(
  snapshot: ClusterSnapshot,
  machine: MachineView,
): Decision | undefined {
  const { upgradeReplacement: earlier, history } = machine;
  const hasTried = earlier?.isRenewal === true && earlier.at >= (history.oldSince ?? earlier.at);
  const version = snapshot.cluster.spec.talosVersion;
  return hasTried || (whyNotReplaceable(snapshot, machine) ?? whyUnprotected(snapshot)) !== undefined
    ? undefined
    : begin(snapshot, machine, { from: version, to: version, isRenewal: true });
}

/**
 * The only etcd member does not reboot into a release that has failed in its cluster, not even after a retry, unless that
 * release can come on no successor.
 */
export function mustNotReboot(snapshot: ClusterSnapshot): boolean {
  const { cluster, upgradesInPlace } = snapshot;
  const controlPlane = controlPlaneSet(snapshot);
  const failure = failedRelease(cluster);
  if (controlPlane?.replicas !== 1 || failure === undefined) {
    return false;
  }
  const { onSuccessor = false, talosVersion, workingVersion = talosVersion } = failure;
  const terms = { controlPlane, features: cluster.spec.features, upgradesInPlace, isProtected: false };
  return (
    onSuccessor ||
    (isPatchUpgrade(workingVersion, talosVersion) && findReplacementObstacle(terms) === undefined)
  );
}

const whyNotReplaceable = (snapshot: ClusterSnapshot, machine: MachineView): string | undefined =>
  isMachineReady(machine) && machine.awaitsImage !== true
    ? whyNotReplace(snapshot, machine)
    : 'the machine or its image is not ready';

const whyUnprotected = (snapshot: ClusterSnapshot): string | undefined =>
  hasFreshBackup(snapshot) ? undefined : 'there is no recent backup';

export const whyNotBegin = (snapshot: ClusterSnapshot, machine: MachineView): string | undefined =>
  whyNotReplace(snapshot, machine) ?? whyUnprotected(snapshot);

export const MAY_HOLD_VOLUME = 'its Node may have a claimed local volume';

/** Whether the latest listing found such a volume, or failed. */
export function mayHoldVolume(snapshot: ClusterSnapshot, { hostname }: MachineView): boolean {
  const { holders = [], failures } = controlPlaneSet(snapshot)?.turnover?.claims ?? {};
  return !snapshot.cluster.hiddenNodes && (failures !== undefined || holders.includes(hostname));
}

function begin(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  terms: Pick<StepOf<'BeginUpgradeReplacement'>, 'from' | 'to' | 'isRenewal'>,
): Decision | undefined {
  const purpose = terms.isRenewal ? 'renews the control plane' : 'brings the release';
  const because = `a new machine ${purpose}, so that the Kubernetes API stays available`;
  const first = step('BeginUpgradeReplacement', machine.hostname, because, {
    machineId: machine.id,
    ...terms,
  });
  const beginning = { steps: [{ ...first, disruptive: true }], waiting: [] };
  return snapshot.cluster.hiddenNodes ? beginning : unlessHoldingVolumes(snapshot, machine, beginning);
}

/** A tenant's pods can run on a registered Node, and only a reboot keeps their local volumes. */
function unlessHoldingVolumes(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  beginning: Decision,
): Decision | undefined {
  const { id: viaMachineId, setId, hostname } = machine;
  const { triedAt = 0 } = controlPlaneSet(snapshot)?.turnover?.claims ?? {};
  if (Math.abs(snapshot.now.getTime() - triedAt) >= CLAIMS_FRESH_MS) {
    const because = 'a machine with claimed local volumes is not replaced';
    return { steps: [step('ListClaims', hostname, because, { setId, viaMachineId })], waiting: [] };
  }
  return mayHoldVolume(snapshot, machine) ? undefined : beginning;
}

/** Ends a replacement that is no longer wanted, or can have no new machine. `planSuccessorFailure` ends one that fails. */
export function planReplacementEnd(snapshot: ClusterSnapshot): Decision {
  const running = runningReplacement(snapshot);
  if (running === undefined) {
    return NOTHING;
  }
  const { old, successor } = running;
  const isInTheWay = snapshot.providerRoom === 'needed' && !(successor && hasConfig(successor));
  const followUps =
    planEnding(snapshot, running) ??
    (isInTheWay ? returnSuccessor(snapshot, running, 'its room is needed') : []);
  // These steps change only records. No planner of lower priority acts until they have run.
  return followUps.length === 0
    ? NOTHING
    : { ...NOTHING, followUps, holds: `the replacement of ${old.hostname} is being stopped` };
}

function planEnding(snapshot: ClusterSnapshot, running: RunningReplacement): ClusterStep[] | undefined {
  const { old, target, isRenewal } = running;
  const end = (outcome: StepOf<'EndUpgradeReplacement'>['outcome'], because: string): ClusterStep[] => [
    step('EndUpgradeReplacement', old.hostname, because, {
      machineId: old.id,
      to: target,
      outcome,
      ...(isRenewal && { isRenewal }),
    }),
    ...returnSuccessor(snapshot, running, because),
  ];
  const unwanted = whyUnwanted(snapshot, running);
  if (unwanted !== undefined) {
    return end('withdrawn', unwanted);
  }
  if (lacksRoom(snapshot, running)) {
    return mustNotReboot(snapshot) ? undefined : end('in-place', 'no additional machine is available');
  }
  const obstacle = findObstacle(snapshot, running);
  if (obstacle === undefined) {
    return undefined;
  }
  const succession = observeSuccession(snapshot);
  const [failed] = succession?.successors ?? [];
  const halts = obstacle.symptom === 'NotInstalled' || mustNotReboot(snapshot);
  return halts && succession && failed
    ? [giveUpSuccessor(snapshot, { ...succession, ...obstacle, failed, bringsRelease: isRenewal !== true })]
    : end('in-place', obstacle.message);
}

/** A machine that has booted and may not get its config has no startup limit. */
function findObstacle(
  snapshot: ClusterSnapshot,
  { successor, target }: RunningReplacement,
): { readonly symptom: Symptom; readonly message: string } | undefined {
  const unfit = successor && whyUnfit(successor, target);
  if (unfit !== undefined) {
    return { symptom: 'ConfigRejected', message: unfit };
  }
  const isBlocked =
    successor?.facts?.contact === 'maintenance' &&
    whyNotInstall(snapshot, successor) !== undefined &&
    hasTimedOut(snapshot, successor.firstSeenAt, ROOM_LIMIT_MS);
  if (!isBlocked) {
    return undefined;
  }
  return successor.imageReplacement === undefined
    ? { symptom: 'NotStarted', message: 'the new machine cannot join' }
    : {
        symptom: 'NotInstalled',
        message: `the new machine ${successor.hostname} could not install its image`,
      };
}

/** A restore or a larger control plane may need the machine, and a protected one may stay, so `planScaleDown` decides then. */
function returnSuccessor(
  snapshot: ClusterSnapshot,
  { request, successor }: RunningReplacement,
  because: string,
): ClusterStep[] {
  const mayBeNeeded = snapshot.cluster.restore !== undefined || controlPlaneSet(snapshot)?.replicas !== 1;
  return request === undefined || mayBeNeeded || (successor !== undefined && isProtected(successor))
    ? []
    : [step('RequestDeprovision', request.name, because, { requestId: request.id })];
}
