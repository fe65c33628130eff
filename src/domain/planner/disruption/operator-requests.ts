/** Rules shared by the repairs and defragmentations that operators request. */
import type { Arithmetic } from '../../quorum/check-membership-change';
import { counted } from '../../shared/counted';
import type { Hold } from '../../shared/hold';
import { type Decision, NOTHING } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type StepOf } from '../model/cluster-step';
import { isEtcdGivenUp } from '../observe/etcd/waiting-restore';

/** A request that cannot start within this time is refused, so that it does not run unexpectedly hours later. */
export const REQUEST_LIMIT_MS = 10 * 60_000;
/** How long a request waits for probes that are recent enough to check it. */
const ANSWER_LIMIT_MS = 60_000;

/** Why a safety rule does not allow an action now. */
export interface Objection {
  /** A stable CamelCase name. */
  readonly reason: string;
  /** The explanation, with the quorum calculation if that is the cause. */
  readonly message: string;
  /** An operator may accept the risk and go ahead. */
  readonly isOverridable?: true;
}

/** An unknown or outdated etcd member list usually resolves within moments, so a new request waits for it. */
export const awaitsProbes = ({ now }: ClusterSnapshot, { at }: Hold, reason: string): boolean =>
  reason.startsWith('Membership') && now.getTime() - at.getTime() < ANSWER_LIMIT_MS;

export const refuseExpired = ({ now }: ClusterSnapshot, { at }: Hold): Objection | undefined =>
  now.getTime() - at.getTime() < REQUEST_LIMIT_MS
    ? undefined
    : { reason: 'RequestExpired', message: `it could not start within ${REQUEST_LIMIT_MS / 60_000} minutes` };

export function refuseOutOfService({ cluster }: ClusterSnapshot): Objection | undefined {
  if (cluster.deleteRequestedAt !== undefined) {
    return { reason: 'Deleting', message: 'the cluster is being deleted' };
  }
  if (isEtcdGivenUp(cluster.restore)) {
    return { reason: 'RestoreRunning', message: 'the cluster is being restored' };
  }
  return cluster.bootstrappedAt === undefined
    ? { reason: 'NotBootstrapped', message: 'etcd has not started yet' }
    : undefined;
}

/** Puts a quorum calculation into words. */
export function describeQuorum({ n, healthy, quorum, after }: Arithmetic): string {
  const now = `${healthy} of ${counted(n, 'etcd member')} healthy, quorum is ${quorum}`;
  return after === undefined || after.n === 0
    ? now
    : `${now}; without this machine ${after.healthy} of ${after.n} healthy, quorum is ${after.quorum}`;
}

type RequestEnd = Pick<StepOf<'EndRequest'>, 'kind' | 'outcome' | 'markedId'>;

export const endRequest = (target: string, because: string, end: RequestEnd): Decision => ({
  ...NOTHING,
  followUps: [step('EndRequest', target, because, end)],
});
