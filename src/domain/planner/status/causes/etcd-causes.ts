/** Waits of etcd's bootstrap, its membership changes and its upkeep. */
import { counted } from '../../../shared/counted';
import { MINUTE_MS } from '../../../shared/units';
import { QUORUM_MESSAGES } from '../../disruption/membership-change';
import { describeNoSpace } from '../../etcd/plan-space-recovery';
import { mebibytes } from '../../etcd/upkeep-round';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import type { Wait, EtcdWait } from '../../model/wait';
import { tellTenant } from '../remedies';
import { adviseOnControlPlane, adviseOnMachine } from '../stuck-advice';
import { adviseOnFullEtcd } from '../verdict/advise';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';

const RECOVER_MEMBER = 'Recover the member that is down, or wait until it is replaced.';
const DESTROY = 'Recover the machine, or destroy it at its provider.';

/** Only the end of a machine that may have etcd's data lets the bootstrap go on. */
const AWAITS_END = {
  actor: 'either',
  remedy: DESTROY,
  advise: (_: Wait, snapshot: ClusterSnapshot) => adviseOnControlPlane(snapshot, DESTROY),
  stuck: 'never',
  notifyAfterMs: NOTIFY_DELAY_MS,
} as const;

export const ETCD_CAUSES: CauseRules<EtcdWait> = {
  BootstrapAwaitsBoot: { summary: 'etcd will be bootstrapped once the machine has booted', actor: 'nobody' },
  BootstrapAwaitsWipe: {
    summary: 'etcd cannot be bootstrapped elsewhere until this machine is wiped or destroyed',
    ...AWAITS_END,
  },
  BootstrapAwaitsRemoval: {
    summary: 'etcd cannot be bootstrapped until this machine is wiped or destroyed, because it could join',
    ...AWAITS_END,
  },
  BootstrapMachineMissing: {
    summary:
      'the provider reports this machine missing, but etcd may have started on it; bootstrap is blocked until it is confirmed destroyed',
    ...AWAITS_END,
  },
  JoinQueued: {
    summary: 'another machine joins etcd first',
    text: ({ other }) => `${other} joins first`,
    actor: 'nobody',
  },
  ReleaseTrial: {
    summary: 'another machine must first work with the new Talos release',
    text: ({ other }, { cluster }) => `${other} must first work with Talos ${cluster.spec.talosVersion}`,
    actor: 'nobody',
  },
  QuorumRule: {
    summary: 'a change of the etcd members is not safe now',
    text: ({ change, refusal }) => `cannot ${change}: ${QUORUM_MESSAGES[refusal]}`,
    actor: 'nobody',
  },
  QuorumAtRisk: {
    summary: `removal is blocked: ${QUORUM_MESSAGES.QuorumAtRisk}`,
    actor: 'either',
    remedy: RECOVER_MEMBER,
    advise: ({ machine }, snapshot) => adviseOnMachine(snapshot, machine, RECOVER_MEMBER),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  ControlPlaneUnhealthy: {
    summary: 'a disruption waits for a healthy control plane',
    text: ({ work, why }) => `${work} is blocked: ${why}`,
    actor: 'nobody',
  },
  SuccessorMissing: { summary: 'the machine stays until its replacement exists', actor: 'nobody' },
  SuccessorJoining: {
    summary: 'the machine stays in etcd until its replacement can take over',
    actor: 'nobody',
  },
  SuccessorNotReady: {
    summary: 'the removal is waiting for the new machines to be ready',
    text: ({ successors }) =>
      `removal is waiting for ${successors.map(({ name, why }) => `${name} to be ready (${why})`).join(', ')}`,
    actor: 'nobody',
  },
  PossibleJoiners: {
    summary: 'the machine stays in etcd while unwiped machines could still join',
    text: ({ joiners }) =>
      `the machine stays in etcd until the provider has destroyed ${joiners.join(', ')}, which could still join`,
    actor: 'nobody',
  },
  LeaveQueued: { summary: 'waiting for another member to leave etcd first', actor: 'nobody' },
  LeavingEtcd: { summary: 'leaving etcd', actor: 'nobody' },
  LeaveUnreachable: {
    summary: 'the machine is unreachable and cannot leave etcd gracefully',
    actor: 'nobody',
  },
  NoEtcdPeer: { summary: 'no other etcd member is reachable to remove this one', actor: 'nobody' },
  OrphanedMember: {
    summary: 'an etcd member without a machine is removed after a second observation',
    text: ({ limitMs }) =>
      `orphaned member; it will be removed if it still has no machine after ${counted(limitMs / MINUTE_MS, 'minute')}`,
    actor: 'nobody',
  },
  OrphanInDoubt: {
    summary: 'an orphaned etcd member may belong to an unreachable machine',
    text: ({ other }) => `it may belong to ${other}, whose member ID is unknown`,
    actor: 'nobody',
  },
  MemberRemoval: {
    summary: 'the removal of an etcd member is not confirmed yet',
    text: ({ memberId }) => `the removal of etcd member ${memberId} is not confirmed yet`,
    actor: 'nobody',
  },
  Defragmenting: {
    summary: 'an etcd member is being defragmented',
    text: ({ memberId }) => `etcd member ${memberId} is being defragmented`,
    actor: 'nobody',
  },
  ProbingEtcd: { summary: 'checking the etcd members', actor: 'nobody' },
  EtcdFull: {
    summary: 'etcd is out of space',
    text: (_, snapshot) => describeNoSpace(snapshot),
    actor: 'either',
    remedy: 'Delete Kubernetes objects, if compaction and defragmentation free too little.',
    advise: (_, snapshot) => {
      const { actor, next } = adviseOnFullEtcd(snapshot);
      return tellTenant(actor, next);
    },
    // The verdict has raised the alarm.
    stuck: 'never',
    notifyAfterMs: 'never',
  },
  EtcdTooLarge: {
    summary: 'etcd holds more data than the new size allows',
    text: ({ usedBytes, quotaBytes }) =>
      `etcd holds ${mebibytes(usedBytes)}, but the new size allows ${mebibytes(quotaBytes)}: delete Kubernetes objects or choose a larger size`,
    actor: 'tenant',
    remedy: 'The resize goes on when the data fits.',
    stuck: 'never',
    notifyAfterMs: 0,
  },
};
