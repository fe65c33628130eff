/** A cluster in the rollout of a conversion. It is done only when it is no longer exposed. */
import { isUnfinished } from '../planner/model/move-view';
import { unlessAborted } from './evaluate-move-member';
import type { MemberCheck, MemberCluster, Outcome } from './fleet-member';
import { whyChangeWaits } from './member-waits';

/** Undefined if the cluster still waits for its turn. */
export const evaluateConversionMember = (check: MemberCheck): Outcome | undefined =>
  unlessAborted(checkConversion(check), check);

function checkConversion({ state, cluster: { move, held, isExposed } }: MemberCheck): Outcome | undefined {
  if (move?.converts === true && isUnfinished(move)) {
    const message =
      move.state === 'running' ? 'its machines are being replaced' : 'the replacement is waiting';
    return { state: 'Upgrading', message: held ?? message };
  }
  if (!isExposed) {
    return { state: 'Done', message: '' };
  }
  if (state === 'Waiting') {
    return undefined;
  }
  return move?.converts === true && move.state === 'halted'
    ? { state: 'Failed', message: move.message ?? '', isTenantFailure: move.isTenantCause }
    : {
        state: 'Skipped',
        cause: 'Superseded',
        message: 'a move has taken its place; convert it again if it is still exposed afterwards',
      };
}

export const MOVE_IS_OPEN = 'its move to another provider has not finished';

/** A conversion would take the place of an open move. */
export const whyConversionWaits = (
  overridesWindow: boolean,
  cluster: MemberCluster,
  now: Date,
): string | undefined =>
  whyChangeWaits(overridesWindow, cluster, now) ?? (isUnfinished(cluster.move) ? MOVE_IS_OPEN : undefined);
