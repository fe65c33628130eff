/** Holds each waiting cluster until the earlier clusters of its tenant have taken the change and soaked. */
import { longestWaitDays, rankOf, UPGRADE_ORDERS, type UpgradeOrder } from '../clusters/upgrade-order';
import { DAY_MS } from '../shared/units';
import { tenantOf, type FleetMember, type MemberCluster } from './fleet-member';
import { judgeEarlier, type Standing } from './judge-earlier';
import type { OrderHold, OrderWait } from './order-wait';
import type { OrderedRollout } from './rollout';

/** A cluster's part in one of the rollouts of a change. */
export interface Participant {
  readonly rollout: OrderedRollout;
  readonly member: FleetMember;
}

export interface OrderTerms {
  readonly soakMs: number;
  /** While nothing can begin, no deadline runs, and it starts again in full afterwards. */
  readonly isRunning: boolean;
  readonly now: Date;
}

interface Earlier {
  readonly earlierId: string;
  /** When its part ended. */
  readonly at: number;
}

/** For each standing, the earlier cluster whose part ended last. */
type Standings = Partial<Record<Standing, Earlier>>;

export type WaitOf = (member: FleetMember, cluster: MemberCluster) => OrderWait;

export function holdInOrder(participants: readonly Participant[], terms: OrderTerms): WaitOf {
  const before = new Map<string, Standings>();
  for (const { rollout, member } of participants) {
    const standing = judgeEarlier(rollout, member);
    if (standing === undefined || member.cluster === undefined) {
      continue;
    }
    const earlier = { earlierId: member.clusterId, at: member.endedAt?.getTime() ?? 0 };
    for (const order of UPGRADE_ORDERS.slice(rankOf(member.cluster.order) + 1)) {
      const standings = before.get(keyOf(member, order)) ?? {};
      const isLatest = earlier.at > (standings[standing]?.at ?? -1);
      before.set(keyOf(member, order), isLatest ? { ...standings, [standing]: earlier } : standings);
    }
  }
  return (member, cluster) =>
    planWait(before.get(keyOf(member, cluster.order)) ?? {}, member.orderWait ?? {}, cluster, terms);
}

const keyOf = (member: FleetMember, order: UpgradeOrder): string => `${tenantOf(member)}/${order}`;

const msOf = (time: string | undefined): number => (time === undefined ? 0 : Date.parse(time));
const isoOf = (ms: number): string => new Date(ms).toISOString();

function planWait(
  standings: Standings,
  stored: OrderWait,
  { order, releasedAt }: MemberCluster,
  terms: OrderTerms,
): OrderWait {
  const now = terms.now.getTime();
  const after = (earlier: Earlier | undefined, ...times: (string | undefined)[]): Earlier | undefined =>
    earlier !== undefined && times.every((time) => earlier.at > msOf(time)) ? earlier : undefined;
  const failure =
    after(standings.failed, releasedAt) ?? after(standings.unclear, releasedAt, stored.recoveredAt);
  if (failure !== undefined) {
    return { hold: { cause: 'failed', earlierId: failure.earlierId, failedAt: isoOf(failure.at) } };
  }
  const recovered = after(standings.recovered ?? standings.unclear, releasedAt);
  const recoveredAt = after(recovered, stored.recoveredAt) ? isoOf(now) : stored.recoveredAt;
  const soaked = [standings.done, recovered && { ...recovered, at: msOf(recoveredAt) }];
  const hold = findHold(standings, soaked, terms);
  if (!terms.isRunning) {
    return { hold, recoveredAt };
  }
  if (hold === undefined) {
    return { deadline: stored.deadline, recoveredAt };
  }
  // A stored deadline can be too far away after a change of the order or of the clock.
  const end = Math.min(msOf(stored.deadline) || Infinity, now + longestWaitDays(order) * DAY_MS);
  const until = isoOf(Math.min(msOf(hold.until) || Infinity, end));
  return { hold: now < end ? { ...hold, until } : undefined, deadline: isoOf(end), recoveredAt };
}

function findHold(
  { unfinished, unconfirmed }: Standings,
  soaked: readonly (Earlier | undefined)[],
  { soakMs, now }: OrderTerms,
): OrderHold | undefined {
  if (unfinished !== undefined) {
    return { cause: 'unfinished', earlierId: unfinished.earlierId };
  }
  if (unconfirmed !== undefined) {
    return { cause: 'soaking', earlierId: unconfirmed.earlierId };
  }
  const [last] = soaked.filter((one) => one !== undefined).sort((a, b) => b.at - a.at);
  return last !== undefined && now.getTime() < last.at + soakMs
    ? { cause: 'soaking', earlierId: last.earlierId, until: isoOf(last.at + soakMs) }
    : undefined;
}
