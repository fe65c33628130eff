/**
 * Plans the state changes of a control plane's move to another provider. While a move is `running`, the machines at the
 * source count as outdated, so the planners in `membership` replace them as in a resize.
 *
 * Tenants read each step's reason, which therefore speaks only of maintenance. Only `message`, which is for operators,
 * may name a provider or a cause.
 */
import { awaitBackup } from '../disruption/await-backup';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  isInService,
  machinesByRequest,
  type ClusterSnapshot,
} from '../model/cluster-snapshot';
import { step, type StepOf } from '../model/cluster-step';
import { isUnfinished, type MoveView } from '../model/move-view';
import { stayingControlPlane } from '../observe/etcd/control-plane-removals';
import { isMachineReady } from '../observe/health/machine-health';
import { findMoveFailure, JOIN_LIMIT_MS, type MoveFailure } from '../observe/supply/move-failure';
import { controlPlaneRequests, mustSuspendMove, windowOfMove } from '../observe/supply/observe-move';
import { hasPlannedWork } from '../observe/changes/planned-work';
import { describeLeftRunning, MOVE_FOR_TENANTS, NEEDS_BACKUPS } from './move-texts';
import { beginConversion, planConversionEnd } from './plan-conversion';

type Change = Pick<StepOf<'AdvanceMove'>, 'state' | 'message' | 'isTenantCause' | 'placeWith' | 'conversion'>;

export function planMove(snapshot: ClusterSnapshot): Contribution {
  const { move } = snapshot.cluster;
  const ending = planConversionEnd(snapshot);
  if (ending !== undefined) {
    return (move && isUnfinished(move) ? planClock(snapshot, move) : undefined) ?? ending;
  }
  if (move === undefined || move.state === 'done') {
    return NOTHING;
  }
  if (move.isRedirected === true) {
    return advance(snapshot, 'is planned again', { state: 'waiting', placeWith: 'successor' });
  }
  if (hasArrived(snapshot, move)) {
    return end(snapshot, move);
  }
  return isUnfinished(move) ? (planClock(snapshot, move) ?? planUnfinished(snapshot, move)) : NOTHING;
}

function planUnfinished(snapshot: ClusterSnapshot, move: MoveView): Contribution {
  const failure = findMoveFailure(snapshot, move);
  if (failure !== undefined) {
    return halt(snapshot, move, failure);
  }
  if (move.newMachinesAt === 'source') {
    return advance(snapshot, 'is planned', { state: move.state, placeWith: 'target' });
  }
  if (move.state === 'waiting') {
    return awaitStart(snapshot, move) ?? begin(snapshot, move);
  }
  return mustSuspendMove(snapshot) ? advance(snapshot, 'continues later', { state: 'waiting' }) : NOTHING;
}

/** Whether the whole control plane is at the target provider, and an API server is ready there. */
function hasArrived(snapshot: ClusterSnapshot, { newMachinesAt }: MoveView): boolean {
  return (
    newMachinesAt === 'target' &&
    snapshot.cluster.bootstrappedAt !== undefined &&
    !snapshot.requests.some(({ moveSide }) => moveSide === 'source') &&
    stayingControlPlane(snapshot).some(({ facts }) => facts?.kubernetesReady === true)
  );
}

/** A move that abandoned machines which may still run ends as `halted`, with a message that names them. */
function end(snapshot: ClusterSnapshot, { leftRunning = [], message: reported }: MoveView): Contribution {
  if (leftRunning.length === 0) {
    return advance(snapshot, 'has ended', { state: 'done' });
  }
  const message = describeLeftRunning(leftRunning);
  return message === reported ? NOTHING : advance(snapshot, 'has ended', { state: 'halted', message });
}

/** Stops the move's clock during a hold and restarts it afterwards, so that a hold cannot make the move time out. */
function planClock({ cluster }: ClusterSnapshot, { clock }: MoveView): Contribution | undefined {
  const isHeld = (cluster.pause ?? cluster.freeze ?? cluster.recovery) !== undefined;
  const wanted = isHeld ? 'stopped' : 'running';
  if (clock.state === wanted) {
    return undefined;
  }
  const because = `${MOVE_FOR_TENANTS} ${isHeld ? 'is on hold' : 'goes on'}`;
  return { steps: [step('TimeMove', cluster.name, because, { isHeld })], waiting: [] };
}

function begin(snapshot: ClusterSnapshot, move: MoveView): Contribution {
  const isSingleWithoutBackups =
    controlPlaneSet(snapshot)?.replicas === 1 && snapshot.cluster.spec.features.backupIntervalSeconds === 0;
  return isSingleWithoutBackups
    ? halt(snapshot, move, { message: NEEDS_BACKUPS, isTenantCause: true })
    : advance(snapshot, 'begins', { state: 'running', ...beginConversion(snapshot) });
}

/** Halts the move. New machines come from the former provider again, unless all are at a target that is not lost. */
function halt(snapshot: ClusterSnapshot, move: MoveView, failure: MoveFailure): Contribution {
  const supplied = controlPlaneRequests(snapshot).filter(({ machineId }) => machineId !== undefined);
  const areAllAtTarget = supplied.length > 0 && supplied.every(({ moveSide }) => moveSide !== 'source');
  const staysAtTarget = areAllAtTarget && move.isTargetLost !== true;
  return advance(snapshot, 'is postponed', {
    state: 'halted',
    ...failure,
    ...(!staysAtTarget && { placeWith: 'former' }),
  });
}

const advance = ({ cluster }: ClusterSnapshot, verb: string, change: Change): Contribution => ({
  steps: [step('AdvanceMove', cluster.name, `${MOVE_FOR_TENANTS} ${verb}`, change)],
  waiting: [],
});

/** Waits for the maintenance window, a healthy control plane and a recent backup. Undefined once the move may run. */
function awaitStart(snapshot: ClusterSnapshot, { at }: MoveView): Contribution | undefined {
  const { cluster, now } = snapshot;
  const window = windowOfMove(snapshot);
  if (window !== undefined) {
    return waitFor({ on: cluster.name, cause: 'MaintenanceWindow', work: 'move', opensAt: window.opensAt });
  }
  if (!isHealthyAndIdle(snapshot)) {
    return waitFor({ on: cluster.name, cause: 'MoveAwaitsHealth' });
  }
  const notBefore = new Date(Math.max(at.getTime(), now.getTime() - JOIN_LIMIT_MS));
  return awaitBackup(snapshot, 'request', notBefore, MOVE_FOR_TENANTS);
}

function isHealthyAndIdle(snapshot: ClusterSnapshot): boolean {
  const machines = machinesByRequest(snapshot);
  const requests = controlPlaneRequests(snapshot);
  return (
    isInService(snapshot) &&
    !hasPlannedWork(snapshot) &&
    requests.length === controlPlaneSet(snapshot)?.replicas &&
    requests.every(({ id }) => {
      const machine = machines.get(id);
      return machine !== undefined && isMachineReady(machine);
    })
  );
}
