/** Evaluates a machine's health conditions and their summary. `Unknown` is neither healthy nor a reason to act. */
import type { ConditionDraft, ConditionStatus } from '../shared/condition';
import { oncePer } from '../shared/once-per';
import { waitsForExtension } from './boot-waits';
import { describeCertificateFault } from './describe-certificate';
import { describeUnready } from './describe-unready';
import type { MachineFacts } from './machine-facts';
import type { ConditionType, ConditionReason } from '../shared/condition-names';
import { STALE_STATUSES } from './stale-statuses';

export type MachineRole = 'control-plane' | 'worker';

export interface HealthVerdict {
  readonly status: ConditionStatus;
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
  readonly evaluate: (facts: MachineFacts, role: MachineRole) => HealthVerdict;
}

const EVERY: readonly MachineRole[] = ['control-plane', 'worker'];
const CONTROL_PLANE: readonly MachineRole[] = ['control-plane'];

/** Health checks in dependency order: the first failing one gives the reason. */
const CHECKS: readonly Check[] = [
  { type: 'TalosAnswers', of: EVERY, evaluate: evaluateContact },
  { type: 'Running', of: EVERY, evaluate: evaluateStage },
  { type: 'ServicesHealthy', of: EVERY, evaluate: evaluateServices },
  { type: 'EtcdMemberHealthy', of: CONTROL_PLANE, evaluate: evaluateMember },
  { type: 'StaticPodsReady', of: CONTROL_PLANE, evaluate: evaluateStaticPods },
  { type: 'NodeReady', of: EVERY, evaluate: evaluateNode },
  { type: 'TalosReady', of: EVERY, evaluate: evaluateReadiness },
];

/** Evaluates each health check. `facts` is undefined if the machine was never probed. */
export function evaluateMachineConditions(
  facts: MachineFacts | undefined,
  role: MachineRole,
): readonly ConditionDraft[] {
  const unseen = verdict('Unknown', 'NotSeenYet', 'not probed yet');
  return facts === undefined
    ? checksOf(role).map(({ type }) => ({ type, ...unseen }))
    : CHECKS_BY_ROLE[role](facts);
}

const checksOf = (role: MachineRole): readonly Check[] => CHECKS.filter(({ of }) => of.includes(role));

const checkAs = (role: MachineRole): ((facts: MachineFacts) => readonly ConditionDraft[]) =>
  oncePer((facts) => checksOf(role).map(({ type, evaluate }) => ({ type, ...evaluate(facts, role) })));

const CHECKS_BY_ROLE = { worker: checkAs('worker'), 'control-plane': checkAs('control-plane') } as const;

/** A machine's health is its first False condition, or else its first Unknown one. Stale statuses call for no repair. */
export function evaluateMachineHealth(facts: MachineFacts, role: MachineRole): HealthVerdict {
  const conditions = evaluateMachineConditions(facts, role);
  const worst =
    conditions.find((c) => c.status === 'False') ??
    conditions.find((c) => c.status === 'Unknown' && c.reason !== 'PodStatusesStale');
  return worst === undefined
    ? verdict('True', 'Healthy', 'the machine is healthy')
    : verdict(worst.status, worst.reason, worst.message);
}

/** The checks that the cluster's users can make fail through Kubernetes: with a webhook, RBAC or a deleted Node or CNI. */
const TENANT_CONTROLLED: readonly ConditionType[] = ['StaticPodsReady', 'NodeReady', 'TalosReady'];

/** Whether the etcd member is a voter with a leader and intact data. It may be out of space. */
export const isSoundVoter = ({ etcd }: MachineFacts): boolean =>
  etcd?.leaderId !== undefined && !etcd.isLearner && etcd.alarms.every((alarm) => alarm === 'NOSPACE');

/** A boot that waits only for an extension service, or a full etcd, would fail the check on any machine. */
const failsAnywhere = (type: ConditionType, facts: MachineFacts): boolean =>
  (type === 'Running' && waitsForExtension(facts)) || (type === 'EtcdMemberHealthy' && isSoundVoter(facts));

const failedChecks = (facts: MachineFacts, role: MachineRole): readonly ConditionType[] =>
  evaluateMachineConditions(facts, role)
    .filter(({ type, status }) => status === 'False' && !failsAnywhere(type, facts))
    .map(({ type }) => type);

/** Whether the machine does its work in Kubernetes, although its boot waits for an extension service. */
export const worksWhileBooting = (facts: MachineFacts | undefined, role: MachineRole): boolean =>
  facts !== undefined &&
  waitsForExtension(facts) &&
  facts.ready === true &&
  facts.kubernetesReady !== false &&
  failedChecks(facts, role).length === 0;

/** Whether the machine itself is at fault: Talos, its services, its etcd member or its API server. */
export function hasMachineFault(facts: MachineFacts, role: MachineRole): boolean {
  return (
    failedChecks(facts, role).some((type) => !TENANT_CONTROLLED.includes(type)) ||
    facts.services?.['cri']?.healthy === false ||
    facts.kubernetesReady === false
  );
}

/** Whether Talos waits for a Kubernetes Node of which it knows nothing. */
export const lacksNode = (facts: MachineFacts | undefined): boolean =>
  facts?.nodeReady === undefined && facts?.unmetConditions?.includes('nodeReady') === true;

function evaluateContact({ contact, answeredBy, certificateFault }: MachineFacts): HealthVerdict {
  if (certificateFault !== undefined) {
    return verdict('False', 'CertificateNotValid', describeCertificateFault(certificateFault));
  }
  switch (contact) {
    case 'configured':
      return verdict('True', 'Answers', 'the Talos API is reachable');
    case 'unreachable':
      return answeredBy === undefined
        ? verdict('False', 'NoAnswer', 'the Talos API is unreachable')
        : verdict('False', 'OtherMachineAnswers', 'a different machine responds at this address');
    case 'maintenance':
    case 'foreign':
      return verdict('False', 'NotConfigured', "the machine is not running this cluster's config");
  }
}

function evaluateStage({ stage }: MachineFacts): HealthVerdict {
  if (stage === undefined) {
    return verdict('Unknown', 'StageUnknown', 'the boot stage is unknown');
  }
  return stage === 'running'
    ? verdict('True', 'Running', 'the machine is running')
    : verdict(
        'False',
        'NotRunning',
        stage === 'unknown' ? 'the boot stage is unknown' : `the machine is ${stage}`,
      );
}

/** Falls back on Talos's own readiness, which covers its services, its Node and the static pods that it knows of. */
const unreported = ({ contact, stage, ready }: MachineFacts, what: string): HealthVerdict =>
  contact === 'configured' && stage === 'running' && ready === true
    ? verdict('True', 'TalosReady', `Talos reports ready, which covers ${what}`)
    : verdict('Unknown', 'NotTold', `no status reported for ${what}`);

function evaluateServices(facts: MachineFacts, role: MachineRole): HealthVerdict {
  const { services = {} } = facts;
  const failed = NEEDED[role].filter((id) => services[id]?.healthy === false);
  if (failed.length > 0) {
    return verdict('False', 'ServicesUnhealthy', `${failed.join(', ')} is not healthy`);
  }
  return NEEDED[role].every((id) => services[id]?.healthy === true)
    ? verdict('True', 'ServicesHealthy', 'all required services are healthy')
    : unreported(facts, 'the services');
}

function evaluateMember({ contact, stage, etcd }: MachineFacts): HealthVerdict {
  if (etcd === undefined) {
    return contact === 'configured' && stage !== undefined
      ? verdict('False', 'NotEtcdMember', 'etcd is not responding')
      : verdict('Unknown', 'NotTold', 'no status reported for the etcd member');
  }
  if (etcd.alarms.length > 0 || etcd.leaderId === undefined) {
    const message = etcd.alarms.length > 0 ? etcd.alarms.join(', ') : 'the etcd member has no leader';
    return verdict('False', 'MemberUnhealthy', message);
  }
  return etcd.isLearner
    ? verdict('False', 'Learner', 'the etcd member is a learner awaiting promotion')
    : verdict('True', 'MemberHealthy', 'the etcd member is a voter and has a leader');
}

function evaluateStaticPods(facts: MachineFacts): HealthVerdict {
  if (facts.podStatusesStale === true) {
    return verdict('Unknown', 'PodStatusesStale', STALE_STATUSES);
  }
  const pods = Object.entries(facts.staticPods ?? {});
  const failed = pods.filter(([, isReady]) => !isReady).map(([name]) => name);
  if (failed.length > 0) {
    return verdict('False', 'StaticPodsNotReady', `${failed.join(', ')} is not ready`);
  }
  if (pods.length === 0 && facts.kubernetesReady === false) {
    return verdict('Unknown', 'NotTold', 'no static pods are reported and the API server is not ready');
  }
  return pods.length > 0
    ? verdict('True', 'StaticPodsReady', 'the control plane components are ready')
    : unreported(facts, 'the static pods');
}

/** A machine that does not register as a Node has no Node status. */
function evaluateNode(facts: MachineFacts): HealthVerdict {
  if (facts.nodeReady === undefined) {
    return unreported(facts, 'the Kubernetes Node');
  }
  return facts.nodeReady
    ? verdict('True', 'NodeReady', 'the Kubernetes Node is ready')
    : verdict('False', 'NodeNotReady', 'the Kubernetes Node is not ready');
}

function evaluateReadiness(facts: MachineFacts): HealthVerdict {
  const { contact, ready } = facts;
  if (contact !== 'configured' || ready === undefined) {
    return verdict('Unknown', 'NotTold', 'Talos has not reported readiness');
  }
  return ready
    ? verdict('True', 'TalosReady', 'Talos reports ready')
    : verdict('False', 'NotReady', describeUnready(facts) ?? 'Talos is not ready');
}
