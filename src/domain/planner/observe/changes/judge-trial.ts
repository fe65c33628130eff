/** What follows from the test of a changed member: to wait, to move a lease to it, or to give the change up. */
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { LeaseMoves } from '../../model/stored/machine-upgrade';
import { hasTimedOut } from '../health/has-timed-out';
import { testComponents, type Shortfall, type Trial } from '../health/test-components';
import { containerDespiteStaleStatus } from '../../../machines/stale-statuses';

/** Any standby may win a free lease, so one move is often not enough. */
export const MAX_LEASE_MOVES = 5;
/** A lease expires 15 seconds after its holder has stopped, and the kubelet may delay a restart. */
const LEASE_MOVE_MS = MINUTE_MS;

/** Well above the longest trial time. */
const STARTING_LIMIT_MS = 5 * MINUTE_MS;

export interface LeaseMove {
  readonly component: string;
  readonly holder: MachineView;
  readonly containerId: string;
  /** The process that holds the lease. */
  readonly process: string;
  /** The number of this move, from 1. */
  readonly count: number;
}

export interface TrialProblem {
  readonly component: string;
  readonly message: string;
  /** A component keeps crashing, so waiting will not help. */
  readonly isFinal?: true;
  /** Nothing has failed, and the trial only needs its time or a move. A time limit must not end it. */
  readonly isAdvancing?: true;
  readonly moves: readonly LeaseMove[];
}

export const controlPlaneMachines = ({ machines }: ClusterSnapshot): readonly MachineView[] =>
  machines.filter(({ role, gone }) => role === 'control-plane' && !gone);

/** Undefined once the trial is passed. */
export function judgeTrial(snapshot: ClusterSnapshot, trial: Trial): TrialProblem | undefined {
  const members = controlPlaneMachines(snapshot);
  const open = testComponents(members, trial).filter((one) => !isLeftToNextMember(members, trial, one));
  const failing = open.filter((one) => !isAdvancing(snapshot, trial, one));
  const worst = open.find(({ state }) => state === 'crashing') ?? failing[0] ?? open[0];
  if (worst === undefined) {
    return undefined;
  }
  const mayLead = open.every(({ state }) => state !== 'down' && state !== 'crashing');
  return {
    component: worst.component,
    message: worst.message,
    ...(worst.state === 'crashing' && { isFinal: true }),
    ...(failing.length === 0 && { isAdvancing: true }),
    moves: mayLead ? open.flatMap((one) => nextMove(snapshot, trial, one) ?? []) : [],
  };
}

/** The moves that were made for the component's current spec and boot, and since a retry of its upgrade. */
function movesOf({ kubernetes, history }: MachineView, component: string): LeaseMoves[string] | undefined {
  const moves = kubernetes.leaseMoves?.[component];
  const changedAt = history.runs?.[component]?.changedAt;
  if (moves === undefined || changedAt === undefined) {
    return undefined;
  }
  return moves.at >= changedAt && moves.at >= (kubernetes.sent?.sentAt ?? changedAt) ? moves : undefined;
}

/** Unchanged members can keep winning the lease from each other. The next changed member then has better odds. */
function isLeftToNextMember(
  members: readonly MachineView[],
  trial: Trial,
  { component, state }: Shortfall,
): boolean {
  const { machine, mustLead } = trial;
  const { count = 0, process } = movesOf(machine, component) ?? {};
  return (
    state === 'standby' &&
    mustLead !== true &&
    count >= MAX_LEASE_MOVES &&
    machine.facts?.leases?.[component]?.process !== process &&
    machine.history.runs?.[component]?.crashes === undefined &&
    countUnchanged(members, trial) > 1
  );
}

const countUnchanged = (members: readonly MachineView[], { machine, hasChange }: Trial): number =>
  members.filter((other) => other !== machine && !hasChange(other)).length;

/** A member that no other can follow gets its moves against each competitor. */
const limitMoves = (snapshot: ClusterSnapshot, trial: Trial): number =>
  MAX_LEASE_MOVES * (trial.mustLead === true ? countUnchanged(controlPlaneMachines(snapshot), trial) : 1);

const isMoving = ({ now }: ClusterSnapshot, machine: MachineView, component: string): boolean =>
  now.getTime() - (movesOf(machine, component)?.at.getTime() ?? -Infinity) < LEASE_MOVE_MS;

function isAdvancing(snapshot: ClusterSnapshot, trial: Trial, shortfall: Shortfall): boolean {
  const { machine } = trial;
  const { component, state } = shortfall;
  if (state === 'standby' || state === 'leaderless') {
    return isMoving(snapshot, machine, component) || nextMove(snapshot, trial, shortfall) !== undefined;
  }
  const { changedAt = snapshot.now, readySince, term } = machine.history.runs?.[component] ?? {};
  const starts = [changedAt, readySince, term?.since, movesOf(machine, component)?.at];
  return (
    state === 'starting' &&
    starts.some((at) => at !== undefined && !hasTimedOut(snapshot, at, STARTING_LIMIT_MS))
  );
}

const containerOf = ({ facts }: MachineView, component: string): string | undefined =>
  facts?.containers?.[component]?.id ?? containerDespiteStaleStatus(facts, component);

function nextMove(snapshot: ClusterSnapshot, trial: Trial, shortfall: Shortfall): LeaseMove | undefined {
  if (shortfall.state !== 'standby') {
    return undefined;
  }
  const { machine } = trial;
  const { component, holder } = shortfall;
  const { count = 0, process: restarted } = movesOf(machine, component) ?? {};
  const process = machine.facts?.leases?.[component]?.process;
  const containerId = containerOf(holder, component);
  // The lease names a restarted process until it expires.
  const isPending = process === restarted && isMoving(snapshot, machine, component);
  return process === undefined ||
    containerId === undefined ||
    isPending ||
    count >= limitMoves(snapshot, trial)
    ? undefined
    : { component, holder, containerId, process, count: count + 1 };
}

/** Whether Quorate has just restarted a component of the machine. */
export const isGivingUpLease = ({ now }: ClusterSnapshot, { kubernetes }: MachineView): boolean =>
  Object.values(kubernetes.restarted ?? {}).some(({ at }) => now.getTime() - at.getTime() < LEASE_MOVE_MS);
