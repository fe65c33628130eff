/** Evaluates a cluster's progress while its provider is drained. It is done only when it has no machine left there. */
import { MINUTE_MS } from '../shared/units';
import { isUnfinished } from '../planner/model/move-view';
import type { MemberCheck, MemberCluster, Outcome } from './fleet-member';
import type { ProviderDrain } from './provider-drain';

/** A move that waits this long is held up by its cluster: a closed window, another change or a lost member. */
const WAITING_LIMIT_MS = 30 * MINUTE_MS;

/** Undefined if the cluster still waits for its turn. */
export const evaluateMoveMember = (drain: ProviderDrain, check: MemberCheck): Outcome | undefined =>
  unlessAborted(checkMove(drain, check), check);

/** An abort skips the clusters that have not begun, and those whose move waits. */
export function unlessAborted(begun: Outcome | undefined, check: MemberCheck): Outcome | undefined {
  if (!check.isAborted) {
    return begun;
  }
  if (begun?.state === 'Upgrading' && check.isParked) {
    return {
      state: 'Skipped',
      cause: 'Unfinished',
      message: 'the control plane keeps its move, and finishes by itself',
    };
  }
  return begun ?? { state: 'Skipped', cause: 'Aborted', message: 'the move had not started' };
}

function checkMove({ from, to }: ProviderDrain, { state, cluster }: MemberCheck): Outcome | undefined {
  const { move, held, providers } = cluster;
  const hasLeft = !providers.includes(from);
  if (move === undefined) {
    return undefined;
  }
  // A drain takes the place of a conversion's move, which would keep the control plane where it is.
  const isLeaving = isUnfinished(move) && move.converts !== true;
  if (state === 'Waiting' && !hasLeft && !isLeaving) {
    return undefined;
  }
  if (move.to !== to) {
    return {
      state: 'Skipped',
      cause: 'Superseded',
      message: `an operator has since moved the control plane to ${move.to}`,
    };
  }
  switch (move.state) {
    case 'halted':
      return { state: 'Failed', message: move.message ?? '', isTenantFailure: move.isTenantCause };
    case 'done':
      return hasLeft
        ? { state: 'Done', message: '' }
        : { state: 'Failed', message: `the control plane still has machines at ${from}` };
    case 'running':
    case 'waiting':
      return { state: 'Upgrading', message: held ?? `the move is ${move.state}` };
  }
}

/** Whether a begun move must not keep others waiting. */
export const isMoveParked = ({ held, move, begunAt }: MemberCluster, now: Date): boolean =>
  held !== undefined ||
  (move?.state === 'waiting' && now.getTime() - new Date(begunAt ?? move.at).getTime() >= WAITING_LIMIT_MS);
