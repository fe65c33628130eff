import { evaluateMachineConditions, evaluateMachineHealth } from './evaluate-machine-health';
import type { EtcdFacts, MachineFacts } from './machine-facts';
import { remember } from './machine-history';

const etcd: EtcdFacts = { memberId: 'aa', members: [], leaderId: 'aa', isLearner: false, alarms: [] };
const healthy: MachineFacts = { contact: 'configured', stage: 'running', ready: true, etcd };
const kubelet = { kubelet: { state: 'Running', healthy: false } };

test.each<{ name: string; facts: MachineFacts; says: string }>([
  { name: 'all is well', facts: healthy, says: 'True Healthy' },
  { name: 'nobody answers', facts: { contact: 'unreachable' }, says: 'False NoAnswer' },
  { name: 'it was wiped', facts: { contact: 'maintenance' }, says: 'False NotConfigured' },
  { name: 'it does not say', facts: { contact: 'configured' }, says: 'Unknown StageUnknown' },
  { name: 'it boots', facts: { ...healthy, stage: 'booting' }, says: 'False NotRunning' },
  { name: 'a service is down', facts: { ...healthy, services: kubelet }, says: 'False ServicesUnhealthy' },
  {
    name: 'it runs and is no member',
    facts: { contact: 'configured', stage: 'running', ready: true },
    says: 'False NotEtcdMember',
  },
  {
    name: 'its member raises an alarm',
    facts: { ...healthy, etcd: { ...etcd, alarms: ['NOSPACE'] } },
    says: 'False MemberUnhealthy',
  },
  {
    name: 'its member is a learner',
    facts: { ...healthy, etcd: { ...etcd, isLearner: true } },
    says: 'False Learner',
  },
  {
    name: 'Kubernetes says that its Node is not ready',
    facts: { ...healthy, nodeReady: false },
    says: 'False NodeNotReady',
  },
  {
    name: 'a part of the Kubernetes control plane is down',
    facts: { ...healthy, staticPods: { 'kube-apiserver': true, 'kube-scheduler': false } },
    says: 'False StaticPodsNotReady',
  },
  {
    name: 'its Node does not register, and Talos is ready without',
    facts: { ...healthy, staticPods: { 'kube-apiserver': true } },
    says: 'True Healthy',
  },
  {
    name: 'it does not say whether it is ready',
    facts: { contact: 'configured', stage: 'running', etcd },
    says: 'Unknown NotTold',
  },
  { name: 'Talos itself is not ready', facts: { ...healthy, ready: false }, says: 'False NotReady' },
])('a control-plane machine: $name', ({ facts, says }) => {
  const { status, reason } = evaluateMachineHealth(facts, 'control-plane');
  expect(`${status} ${reason}`).toBe(says);
});

test.each<{ name: string; facts?: MachineFacts; says: string }>([
  { name: 'nobody has looked at', says: '???????' },
  // A service that cannot be probed is not known to be unhealthy.
  { name: 'is silent', facts: { contact: 'unreachable' }, says: 'F??????' },
  {
    name: 'is silent, and Kubernetes hears its kubelet',
    facts: { contact: 'unreachable', nodeReady: true },
    says: 'F????T?',
  },
  { name: 'boots', facts: { ...healthy, stage: 'booting', ready: false }, says: 'TF?T??F' },
  { name: 'has a service down', facts: { ...healthy, ready: false, services: kubelet }, says: 'TTFT??F' },
  { name: 'is healthy', facts: healthy, says: 'TTTTTTT' },
])('the conditions of a machine that $name', ({ facts, says }) => {
  const conditions = evaluateMachineConditions(facts, 'control-plane');
  expect(conditions.map((c) => c.status.charAt(0).replace('U', '?')).join('')).toBe(says);
});

test('a worker needs no member', () => {
  const facts: MachineFacts = { contact: 'configured', stage: 'running', ready: true };
  expect(evaluateMachineHealth(facts, 'worker').status).toBe('True');
});

describe('what is remembered', () => {
  const at = (minute: number): Date => new Date(Date.UTC(2026, 0, 1) + minute * 60_000);
  const down: MachineFacts = { contact: 'unreachable' };

  test('remembers its member and when it became unreachable', () => {
    const seen = remember({ history: {} }, healthy, 'control-plane', at(0));
    const away = remember({ history: seen, factsAt: at(0) }, down, 'control-plane', at(1));
    const still = remember({ history: away, factsAt: at(1) }, down, 'control-plane', at(2));
    const back = remember({ history: still, factsAt: at(2) }, healthy, 'control-plane', at(3));
    expect([seen, still, back]).toEqual([
      { memberId: 'aa', healthyAt: at(0) },
      { memberId: 'aa', healthyAt: at(0), unhealthySince: at(1), silentSince: at(1) },
      { memberId: 'aa', healthyAt: at(0) },
    ]);
  });

  test('unknown health neither starts nor stops the timer', () => {
    const unknown: MachineFacts = { contact: 'configured' };
    const away = { unhealthySince: at(1) };
    expect(remember({ history: {} }, unknown, 'worker', at(2)).unhealthySince).toBeUndefined();
    expect(remember({ history: away, factsAt: at(1) }, unknown, 'worker', at(2))).toMatchObject(away);
  });

  test.each([
    ['it was looked at each minute', 5, 6, 1],
    ['nobody looked for an hour', 5, 65, 59.5],
    ['the clock was put back', 5, 0, 0],
  ])('the start of the outage, when %s', (_, lookedAt, now, since) => {
    const known = { history: { unhealthySince: at(1) }, factsAt: at(lookedAt) };
    expect(remember(known, down, 'worker', at(now)).unhealthySince).toEqual(at(since));
  });
});
