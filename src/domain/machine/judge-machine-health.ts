/**
 * Whether one machine is as it should be: a condition for each thing that must hold, and their sum. What
 * cannot be told is `Unknown`, which is neither healthy nor a reason to act.
 */
import type { ConditionDraft, ConditionStatus } from '../shared/condition';
import { oncePer } from '../shared/once-per';
import type { MachineFacts } from './machine-facts';
import type { ConditionType, ConditionReason } from '../shared/condition-names';

export type MachineRole = 'control-plane' | 'worker';

export interface HealthVerdict {
  readonly status: ConditionStatus;
  /** CamelCase, stable. */
  readonly reason: ConditionReason;
  readonly message: string;
}

const verdict = (status: ConditionStatus, reason: ConditionReason, message: string): HealthVerdict => ({
  status,
  reason,
  message,
});

const NEEDED: Readonly<Record<MachineRole, readonly string[]>> = {
  worker: ['apid', 'kubelet'],
  'control-plane': ['apid', 'kubelet', 'trustd', 'etcd'],
};

interface Check {
  readonly type: ConditionType;
  readonly of: readonly MachineRole[];
  readonly judge: (facts: MachineFacts, role: MachineRole) => HealthVerdict;
}

const EVERY: readonly MachineRole[] = ['control-plane', 'worker'];
const CONTROL_PLANE: readonly MachineRole[] = ['control-plane'];

/** In the order in which one explains the next: the first that does not hold names the reason. */
const CHECKS: readonly Check[] = [
  { type: 'TalosAnswers', of: EVERY, judge: judgeContact },
  { type: 'Running', of: EVERY, judge: judgeStage },
  { type: 'ServicesHealthy', of: EVERY, judge: judgeServices },
  { type: 'EtcdMemberHealthy', of: CONTROL_PLANE, judge: judgeMember },
  { type: 'StaticPodsReady', of: CONTROL_PLANE, judge: judgeStaticPods },
  { type: 'NodeReady', of: EVERY, judge: judgeNode },
  { type: 'TalosReady', of: EVERY, judge: judgeReadiness },
];

/** @param facts undefined: nobody has looked at it yet. */
export function judgeMachineConditions(
  facts: MachineFacts | undefined,
  role: MachineRole,
): readonly ConditionDraft[] {
  const unseen = verdict('Unknown', 'NotSeenYet', 'nobody has looked at it yet');
  return facts === undefined ? checksOf(role).map(({ type }) => ({ type, ...unseen })) : JUDGED[role](facts);
}

const checksOf = (role: MachineRole): readonly Check[] => CHECKS.filter(({ of }) => of.includes(role));

const judgeAs = (role: MachineRole): ((facts: MachineFacts) => readonly ConditionDraft[]) =>
  oncePer((facts) => checksOf(role).map(({ type, judge }) => ({ type, ...judge(facts, role) })));

const JUDGED = { worker: judgeAs('worker'), 'control-plane': judgeAs('control-plane') } as const;

/** The first condition that is False, else the first that is Unknown. */
export function judgeMachineHealth(facts: MachineFacts, role: MachineRole): HealthVerdict {
  const conditions = judgeMachineConditions(facts, role);
  const worst =
    conditions.find((c) => c.status === 'False') ?? conditions.find((c) => c.status === 'Unknown');
  return worst === undefined
    ? verdict('True', 'Healthy', 'it is healthy')
    : verdict(worst.status, worst.reason, worst.message);
}

function judgeContact({ contact, answeredBy }: MachineFacts): HealthVerdict {
  switch (contact) {
    case 'configured':
      return verdict('True', 'Answers', 'its Talos API answers');
    case 'unreachable':
      return answeredBy === undefined
        ? verdict('False', 'NoAnswer', 'its Talos API does not answer')
        : verdict('False', 'OtherMachineAnswers', 'another machine answers at its address');
    case 'maintenance':
    case 'foreign':
      return verdict('False', 'NotConfigured', 'it does not run with the config of this cluster');
  }
}

function judgeStage({ stage }: MachineFacts): HealthVerdict {
  if (stage === undefined) {
    return verdict('Unknown', 'StageUnknown', 'it does not tell its stage');
  }
  return stage === 'running'
    ? verdict('True', 'Running', 'it is running')
    : verdict('False', 'NotRunning', `it is ${stage}`);
}

/** Falls back on Talos's own readiness, which covers its services, its Node and the static pods that it knows of. */
const untold = ({ contact, stage, ready }: MachineFacts, what: string): HealthVerdict =>
  contact === 'configured' && stage === 'running' && ready === true
    ? verdict('True', 'TalosReady', `Talos vouches for ${what}`)
    : verdict('Unknown', 'NotTold', `nobody tells of ${what}`);

function judgeServices(facts: MachineFacts, role: MachineRole): HealthVerdict {
  const { services = {} } = facts;
  const failed = NEEDED[role].filter((id) => services[id]?.healthy === false);
  if (failed.length > 0) {
    return verdict('False', 'ServicesUnhealthy', `${failed.join(', ')} is not healthy`);
  }
  return NEEDED[role].every((id) => services[id]?.healthy === true)
    ? verdict('True', 'ServicesHealthy', 'every service that it needs is healthy')
    : untold(facts, 'its services');
}

function judgeMember({ contact, stage, etcd }: MachineFacts): HealthVerdict {
  if (etcd === undefined) {
    return contact === 'configured' && stage !== undefined
      ? verdict('False', 'NotEtcdMember', 'its etcd does not answer')
      : verdict('Unknown', 'NotTold', 'nobody tells of its etcd member');
  }
  if (etcd.alarms.length > 0 || etcd.leaderId === undefined) {
    const message = etcd.alarms.length > 0 ? etcd.alarms.join(', ') : 'its etcd member knows no leader';
    return verdict('False', 'MemberUnhealthy', message);
  }
  return etcd.isLearner
    ? verdict('False', 'Learner', 'its etcd member waits to be promoted')
    : verdict('True', 'MemberHealthy', 'its etcd member votes and knows a leader');
}

function judgeStaticPods(facts: MachineFacts): HealthVerdict {
  const pods = Object.entries(facts.staticPods ?? {});
  const failed = pods.filter(([, isReady]) => !isReady).map(([name]) => name);
  if (failed.length > 0) {
    return verdict('False', 'StaticPodsNotReady', `${failed.join(', ')} is not ready`);
  }
  if (pods.length === 0 && facts.kubernetesReady === false) {
    return verdict('Unknown', 'NotTold', 'no static pods are reported and the API server is not ready');
  }
  return pods.length > 0
    ? verdict('True', 'StaticPodsReady', 'its part of the Kubernetes control plane is ready')
    : untold(facts, 'its static pods');
}

/** One that does not register has none: Talos asks for it only where it does. */
function judgeNode(facts: MachineFacts): HealthVerdict {
  if (facts.nodeReady === undefined) {
    return untold(facts, 'its Kubernetes Node');
  }
  return facts.nodeReady
    ? verdict('True', 'NodeReady', 'Kubernetes says that its Node is ready')
    : verdict('False', 'NodeNotReady', 'its Kubernetes Node is not ready');
}

function judgeReadiness({ contact, ready, unmetConditions = [] }: MachineFacts): HealthVerdict {
  if (contact !== 'configured' || ready === undefined) {
    return verdict('Unknown', 'NotTold', 'it does not tell whether it is ready');
  }
  return ready
    ? verdict('True', 'TalosReady', 'Talos says that it is ready')
    : verdict('False', 'NotReady', `it waits for ${unmetConditions.join(', ') || 'itself'}`);
}
