/** Supplies machines to each set: one request per replica, or one allocation per listed machine. */
import { counted } from '../../shared/counted';
import { describeSet } from '../../shared/display-labels';
import { step, type ClusterStep } from '../model/cluster-step';
import { withWipeOrder } from '../disruption/departure-transitions';
import { withDrain } from '../disruption/plan-removal-drain';
import { planDecidedEnd, planMachineTeardown } from '../disruption/plan-machine-teardown';
import { withNodeCleanup } from '../disruption/plan-node-cleanup';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineSetView } from '../model/cluster-snapshot';
import { failedMove } from '../observe/changes/standing-failures';
import { isMoving, misplacedRequests, mustSuspendMove } from '../observe/supply/observe-move';
import { findFullQuota, mayRemoveFirst, surgeFor } from '../observe/supply/observe-quota';
import { maxSurgeOf, poolRequests } from '../observe/supply/observe-turnover';
import { aliveRequests, wantedRequests } from '../observe/supply/observe-requests';
import { workersWantedAgain } from '../observe/supply/wanted-again';
import { chooseUnnamed, planRequestRemoval, wantedWorkers } from './plan-worker-removal';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { whyUnwanted } from '../observe/changes/replacement-terms';
import type { Wait } from '../model/wait';
import { findReleaseReplacement } from '../observe/changes/release-replacement';
import { awaitsListAfterRestore } from '../observe/supply/observe-successor';

export function planMachineSupply(snapshot: ClusterSnapshot): Contribution {
  const parts = snapshot.sets.map((set) => planSet(snapshot, set));
  return { steps: parts.flatMap((p) => p.steps), waiting: parts.flatMap((p) => p.waiting) };
}

function planSet(snapshot: ClusterSnapshot, set: MachineSetView): Contribution {
  const isEmpty =
    !snapshot.machines.some((m) => m.setId === set.id) && !snapshot.requests.some((r) => r.setId === set.id);
  if (set.retired && isEmpty) {
    return {
      steps: [
        step('ForgetMachineSet', set.name, 'the pool is empty and no longer in the template', {
          setId: set.id,
        }),
      ],
      waiting: [],
    };
  }
  return set.sourceKind === 'machines' ? planNamed(snapshot, set) : planRequested(snapshot, set);
}

function planNamed(snapshot: ClusterSnapshot, set: MachineSetView): Contribution {
  const wanted = snapshot.wanted.filter((w) => w.setId === set.id);
  const steps = wanted
    .filter((w) => w.availability === 'free')
    .map(({ machineId, hostname }) =>
      step('AllocateMachine', hostname, `the template assigns the machine to ${describeSet(set.name)}`, {
        machineId,
        setId: set.id,
        hostname,
      }),
    );
  const waiting = wanted
    .filter((w) => w.availability === 'absent' || w.availability === 'taken')
    .map((w): Wait => ({
      on: `machine ${w.machineId}`,
      cause: w.availability === 'absent' ? 'MachineNotRegistered' : 'MachineInUse',
    }));
  if (wanted.length < set.replicas) {
    waiting.push({
      on: describeSet(set.name),
      cause: 'TooFewMachines',
      found: wanted.length,
      wanted: set.replicas,
    });
  }
  const ends = planUnwanted(snapshot, set);
  return {
    steps: [...steps, ...ends.flatMap((p) => p.steps)],
    waiting: [...waiting, ...ends.flatMap((p) => p.waiting)],
  };
}

/** Removes workers that a set no longer lists by ID. Control-plane machines are removed by `planScaleDown`. */
function planUnwanted(snapshot: ClusterSnapshot, set: MachineSetView): Contribution[] {
  const { machines, ...choice } = chooseUnnamed(snapshot, set);
  const ends = machines.map((m) => {
    if (m.departure.state === 'Stranded') {
      return waitFor({ on: m.hostname, cause: 'DataDisk', machine: m });
    }
    // A listed worker's removal time is not recorded, so its reset deadline counts from when it became unreachable.
    const downSince = m.facts?.contact === 'unreachable' ? m.history.outages?.talos?.since : undefined;
    const since = downSince ?? (m.facts?.contact === 'maintenance' ? m.firstSeenAt : snapshot.now);
    const end = withWipeOrder(snapshot, m, planMachineTeardown(snapshot, m, undefined, since));
    return withNodeCleanup(snapshot, m, withDrain(snapshot, m, end));
  });
  return [...ends, choice];
}

function planRequested(snapshot: ClusterSnapshot, set: MachineSetView): Contribution {
  // The pool's size is judged once those workers count again.
  if (workersWantedAgain(snapshot).some(({ setId }) => setId === set.id)) {
    return NOTHING;
  }
  if (set.awaitsImage === true && set.replicas > aliveRequests(snapshot, set.id).length) {
    return waitFor({ on: describeSet(set.name), cause: 'InstallerImage' });
  }
  if (set.requestSet === undefined) {
    return set.supply === undefined
      ? waitFor({ on: describeSet(set.name), cause: 'MachineSourceMissing' })
      : {
          steps: [
            step('CreateRequestSet', set.name, `${describeSet(set.name)} has no machine requests yet`, {
              setId: set.id,
            }),
          ],
          waiting: [],
        };
  }
  const alive = aliveRequests(snapshot, set.id);
  const growth = planGrowth(snapshot, set, set.requestSet.id);
  const removal = planRequestRemoval(snapshot, set);
  return {
    steps: [
      ...resize(set, set.requestSet),
      ...growth.steps,
      ...planReissues(snapshot, set),
      ...alive.flatMap(planDecidedEnd),
      ...removal.steps,
    ],
    waiting: [...growth.waiting, ...removal.waiting],
  };
}

function planGrowth(snapshot: ClusterSnapshot, set: MachineSetView, requestSetId: string): Contribution {
  const alive = aliveRequests(snapshot, set.id);
  const wanted = set.role === 'worker' ? wantedWorkers(snapshot, set) : wantedMembers(snapshot, set);
  const full = findFullQuota(snapshot, set);
  const isRolling = poolRequests(snapshot, set).old.length > 0;
  if (full !== undefined && (alive.length < wanted || (isRolling && waitsForRoom(snapshot, set)))) {
    return waitFor({ on: describeSet(set.name), cause: 'QuotaFull', quota: full });
  }
  if (alive.length >= wanted) {
    return NOTHING;
  }
  const isForSuccessors = alive.length >= set.replicas || alive.some(({ outdated }) => outdated);
  if (set.role === 'control-plane' && isForSuccessors && awaitsListAfterRestore(snapshot)) {
    return waitFor({ on: describeSet(set.name), cause: 'MemberListPending' });
  }
  const because =
    wanted > set.replicas
      ? 'new machines replace old ones'
      : `${alive.length} of ${counted(set.replicas, 'machine is', 'machines are')} requested`;
  const fields = { setId: set.id, requestSetId, alive: wanted, surge: surgeFor(snapshot, set) };
  const terms = wantsUpgradeSuccessor(snapshot, set) && { isOptional: true as const };
  return { steps: [step('CreateRequests', set.name, because, { ...fields, ...terms })], waiting: [] };
}

/** Such a pool asks for no worker until an old one has left, and none may leave. */
const waitsForRoom = (snapshot: ClusterSnapshot, set: MachineSetView): boolean =>
  maxSurgeOf(set) === 0 && !mayRemoveFirst(snapshot, set);

/** Requests without a machine follow a change of the control plane's provider. A surplus one gets no successor. */
function planReissues(snapshot: ClusterSnapshot, set: MachineSetView): ClusterStep[] {
  if (set.role !== 'control-plane') {
    return [];
  }
  const alive = Math.min(aliveRequests(snapshot, set.id).length, wantedMembers(snapshot, set));
  return misplacedRequests(snapshot).map(({ id: requestId, name }) =>
    step('ReissueRequest', name, 'the machine is requested again', { requestId, setId: set.id, alive }),
  );
}

/** A move that is about to be suspended or halted adds no further member. */
function wantedMembers(snapshot: ClusterSnapshot, set: MachineSetView): number {
  // An upgrade replaces an only machine. A resize to more machines begins when that has ended.
  if (wantsUpgradeSuccessor(snapshot, set) || runningReplacement(snapshot)?.successor !== undefined) {
    return 2;
  }
  const replacement = findReleaseReplacement(snapshot);
  if (replacement !== undefined) {
    return set.replicas + (replacement.partner === undefined ? 1 : 2);
  }
  const isMoveEnding =
    mustSuspendMove(snapshot) || (isMoving(snapshot) && failedMove(snapshot.cluster)?.halt);
  return isMoveEnding ? set.replicas : wantedRequests(set, aliveRequests(snapshot, set.id));
}

/** A replacement that ends in this plan gets no machine. */
function wantsUpgradeSuccessor(snapshot: ClusterSnapshot, set: MachineSetView): boolean {
  const running = runningReplacement(snapshot);
  return (
    running?.old.setId === set.id &&
    snapshot.providerRoom === 'spare' &&
    whyUnwanted(snapshot, running) === undefined
  );
}

/** Updates the number and size of the machines requested for a set, unless its machine class was deleted. */
function resize(
  { id: setId, name, replicas, supply }: MachineSetView,
  requestSet: NonNullable<MachineSetView['requestSet']>,
): ClusterStep[] {
  if (supply === undefined || (requestSet.replicas === replicas && !requestSet.reshaped)) {
    return [];
  }
  const because = requestSet.reshaped
    ? 'the machine spec changed'
    : `${counted(replicas, 'machine is', 'machines are')} needed, but ${requestSet.replicas} requested`;
  const fields = { setId, requestSetId: requestSet.id, replicas, shape: supply.shape };
  return [step('ResizeRequestSet', name, because, fields)];
}
