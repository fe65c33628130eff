/** Follows the replacement of a machine through its phases, by what happens to the machines. */
import { lasting, type IncidentTarget } from '../incident-target';
import type { Machine } from '../universe/machine';
import type { World } from '../universe/world';

const MINUTE = 60_000;
/** Longer than the wait for a backup or a repair, and the whole replacement. */
const WATCH_MS = 15 * MINUTE;
/** A cluster counts as Ready until a probe has seen its fault. */
export const FAULT_NOTICE_MS = 2 * MINUTE;

export interface Pair {
  readonly old: Machine;
  readonly successor: Machine | undefined;
}

interface Sight extends Pair {
  readonly isRequested: boolean;
  readonly isMember: boolean;
  /** The successor is an etcd voter, or a worker whose Node is Ready. */
  readonly hasJoined: boolean;
  readonly isReleased: boolean;
}

const PHASES = {
  requested: ({ isRequested }) => isRequested,
  booted: ({ successor }) => successor !== undefined,
  installing: ({ successor }) => successor?.config !== undefined,
  learner: ({ isMember }) => isMember,
  voter: ({ hasJoined }) => hasJoined,
  ready: ({ hasJoined }) => hasJoined,
  /** The old machine's removal has been requested, and it is still a voter or a Node. */
  released: ({ hasJoined, isReleased }) => hasJoined && isReleased,
  left: ({ hasJoined, old }) => hasJoined && old.memberId === undefined,
} satisfies Readonly<Record<string, (sight: Sight) => boolean>>;

export type Phase = keyof typeof PHASES;

/** Lists the machines that exist for a cluster's control plane or its pools. */
export const machinesOf = (world: World, name: string, role: 'control-plane' | 'worker'): Machine[] =>
  world.center.machines.filter(
    ({ exists, clusterId, ownerId }) =>
      exists &&
      clusterId === world.clusterNamed(name)?.['id'] &&
      (ownerId === world.platformId) === (role === 'control-plane'),
  );

function look(world: World, olds: readonly [Machine, ...Machine[]]): Sight {
  const [first] = olds;
  const where = { clusterId: first.clusterId, tenantId: first.ownerId };
  const requests = world.database.table('machineRequest').find({ where });
  const request = requests.find(({ id }) => olds.every(({ requestId }) => requestId !== id));
  const successor = world.center.machines.find(({ requestId }) => requestId === request?.['id']);
  const released = olds.find(({ requestId }) =>
    requests.every((one) => one['id'] !== requestId || one['deprovisionRequestedAt'] !== null),
  );
  const member = successor && world.center.etcdOf(successor)?.memberOf(successor.id);
  return {
    old: released ?? first,
    successor,
    isRequested: request !== undefined,
    isMember: member !== undefined,
    hasJoined: member?.isLearner === false || (successor?.readySince ?? Infinity) < Infinity,
    isReleased: released !== undefined,
  };
}

/** Calls `act` once: when the replacement of one of the old machines has reached the phase, or should have long ago. */
export function inPhase(
  simulation: IncidentTarget,
  olds: readonly [Machine, ...Machine[]],
  phase: Phase,
  act: (pair: Pair, isReached: boolean) => void | Promise<void>,
): void {
  const { world } = simulation;
  const { clock } = world;
  const end = clock.now + WATCH_MS;
  let isWatching = true;
  const check = (): void => {
    const sight = isWatching ? look(world, olds) : undefined;
    if (sight !== undefined && (PHASES[phase](sight) || clock.now >= end)) {
      isWatching = false;
      lasting(simulation, FAULT_NOTICE_MS);
      clock.after(0, () => void act(sight, PHASES[phase](sight)));
    }
  };
  const poll = (): void => {
    check();
    if (isWatching) {
      clock.after(1_000, poll);
      lasting(simulation, 2_000);
    }
  };
  world.onCommit.push(check);
  poll();
}
