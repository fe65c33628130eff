/**
 * Starts, suspends, halts and ends a move to another provider. The planners of a resize replace the members. Tenants read
 * these messages, so only the step's `message` may name a provider or a cause.
 */
import { awaitBackup } from '../disruption/await-backup';
import { NOTHING, waitingFor, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  isInService,
  machinesByRequest,
  type ClusterSnapshot,
} from '../model/cluster-snapshot';
import { step, type StepOf } from '../model/cluster-step';
import type { MoveView } from '../model/move-view';
import { isMachineReady } from '../observe/health/machine-health';
import {
  controlPlaneRequests,
  findMoveFailure,
  JOIN_LIMIT_MS,
  mustSuspendMove,
  windowOfMove,
} from '../observe/supply/observe-move';
import { describeWindow } from '../observe/changes/observe-window';
import { hasPlannedWork } from '../observe/changes/planned-work';

const MAINTENANCE = 'planned maintenance of the control plane';

type Change = Pick<StepOf<'AdvanceMove'>, 'state' | 'message' | 'placeWith'>;

export function planMove(snapshot: ClusterSnapshot): Contribution {
  const { move } = snapshot.cluster;
  if (move?.state === 'waiting') {
    return whyWait(snapshot, move) ?? advance(snapshot, 'begins', { state: 'running', placeWith: 'target' });
  }
  if (move?.state !== 'running') {
    return NOTHING;
  }
  const setId = controlPlaneSet(snapshot)?.id;
  if (!snapshot.requests.some((r) => r.setId === setId && r.isElsewhere === true)) {
    return advance(snapshot, 'has ended', { state: 'done' });
  }
  const old = controlPlaneRequests(snapshot).find(({ isElsewhere }) => isElsewhere === true);
  if (old === undefined) {
    return NOTHING;
  }
  const message = findMoveFailure(snapshot);
  if (message !== undefined) {
    // Later replacements must come from the site that works.
    return advance(snapshot, 'is postponed', { state: 'halted', message, placeWith: { requestId: old.id } });
  }
  return mustSuspendMove(snapshot)
    ? advance(snapshot, 'continues in the next window', { state: 'waiting' })
    : NOTHING;
}

const advance = ({ cluster }: ClusterSnapshot, verb: string, change: Change): Contribution => ({
  steps: [step('AdvanceMove', cluster.name, `${MAINTENANCE} ${verb}`, change)],
  waiting: [],
});

function whyWait(snapshot: ClusterSnapshot, { at }: MoveView): Contribution | undefined {
  const { cluster, now } = snapshot;
  const window = windowOfMove(snapshot);
  if (window !== undefined) {
    return waitingFor(cluster.name, `${MAINTENANCE} is ${describeWindow(window)}`);
  }
  if (!isSettled(snapshot)) {
    return waitingFor(
      cluster.name,
      `${MAINTENANCE} is waiting for a healthy control plane without other changes`,
    );
  }
  const backup = awaitBackup(
    snapshot,
    'request',
    new Date(Math.max(at.getTime(), now.getTime() - JOIN_LIMIT_MS)),
  );
  const because = `backing up etcd before ${MAINTENANCE}`;
  return (
    backup && {
      ...waitingFor(cluster.name, because),
      steps: backup.steps.map((one) => ({ ...one, because })),
    }
  );
}

function isSettled(snapshot: ClusterSnapshot): boolean {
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
