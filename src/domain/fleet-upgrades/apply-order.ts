/** Applies the holds of `hold-in-order.ts` to the clusters of one rollout. */
import type { FleetMember, MemberChange } from './fleet-member';
import { holdInOrder, type OrderTerms, type Participant } from './hold-in-order';
import { describeOrderHold, type OrderHold } from './order-wait';
import { isOrdered, type Rollout } from './rollout';

export const holdOf = ({
  state,
  orderWait,
}: Pick<FleetMember, 'state' | 'orderWait'>): OrderHold | undefined =>
  state === 'Waiting' ? orderWait?.hold : undefined;

/** @param others the parts that the tenants' clusters have in other rollouts of the same change. */
export function applyOrder<M extends FleetMember>(
  rollout: Rollout,
  members: readonly M[],
  others: readonly Participant[],
  terms: OrderTerms,
): readonly M[] {
  if (!isOrdered(rollout)) {
    return members;
  }
  const participants = [...members.map((member) => ({ rollout, member })), ...others];
  const names = new Map(participants.map(({ member }) => [member.clusterId, member.name]));
  const waitOf = holdInOrder(participants, terms);
  return members.map((member) => {
    if (member.state !== 'Waiting' || member.cluster === undefined) {
      return member;
    }
    const orderWait = waitOf(member, member.cluster);
    const { hold, recoveredAt } = orderWait;
    const message = hold && `the change ${describeOrderHold(hold, names.get(hold.earlierId))}`;
    const isUnordered = (member.orderWait ?? hold ?? recoveredAt) === undefined;
    return isUnordered ? member : { ...member, orderWait, message: message ?? member.message };
  });
}

/** Ends an operator's rollout if all that is left waits for something else than a soak, which no tenant can prolong. */
export function skipHeld<M extends FleetMember>(members: readonly M[]): readonly M[] {
  const open = members.filter(({ state }) => state === 'Waiting' || state === 'Upgrading');
  const isBlocked = (member: M): boolean => (holdOf(member)?.cause ?? 'soaking') !== 'soaking';
  return open.every(isBlocked)
    ? members.map((one) => (isBlocked(one) ? { ...one, state: 'Skipped', cause: 'Held' } : one))
    : members;
}

/** The clusters that `changes` begins to hold for a failure. */
export function listNewlyHeld(members: readonly FleetMember[], changes: readonly MemberChange[]): string[] {
  const isHeld = (one: FleetMember | MemberChange): boolean => holdOf(one)?.cause === 'failed';
  const known = new Set(members.filter(isHeld).map(({ clusterId }) => clusterId));
  return changes.filter((one) => isHeld(one) && !known.has(one.clusterId)).map(({ clusterId }) => clusterId);
}
