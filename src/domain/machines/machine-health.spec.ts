import { evaluateMachineConditions, evaluateMachineHealth } from './evaluate-machine-health';
import type { EtcdFacts, MachineFacts } from './machine-facts';
import { remember, type MachineHistory } from './machine-history';

const etcd: EtcdFacts = { memberId: 'aa', members: [], leaderId: 'aa', isLearner: false, alarms: [] };
const healthy: MachineFacts = {
  contact: 'configured',
  stage: 'running',
  ready: true,
  etcd,
  kubernetesReady: true,
};
const kubelet = { kubelet: { state: 'Running', healthy: false } };

test.each<{ name: string; facts: MachineFacts; says: string }>([
  { name: 'healthy when all checks pass', facts: healthy, says: 'True Healthy' },
  { name: 'unhealthy when it is unreachable', facts: { contact: 'unreachable' }, says: 'False NoAnswer' },
  { name: 'unhealthy in maintenance mode', facts: { contact: 'maintenance' }, says: 'False NotConfigured' },
  {
    name: 'of unknown health when it reports no stage',
    facts: { contact: 'configured' },
    says: 'Unknown StageUnknown',
  },
  { name: 'unhealthy while it boots', facts: { ...healthy, stage: 'booting' }, says: 'False NotRunning' },
  {
    name: 'unhealthy when a service is down',
    facts: { ...healthy, services: kubelet },
    says: 'False ServicesUnhealthy',
  },
  {
    name: 'unhealthy when it is not an etcd member',
    facts: { contact: 'configured', stage: 'running', ready: true },
    says: 'False NotEtcdMember',
  },
  {
    name: 'unhealthy when its etcd member has an alarm',
    facts: { ...healthy, etcd: { ...etcd, alarms: ['NOSPACE'] } },
    says: 'False MemberUnhealthy',
  },
  {
    name: 'unhealthy when its etcd member is a learner',
    facts: { ...healthy, etcd: { ...etcd, isLearner: true } },
    says: 'False Learner',
  },
  {
    name: 'unhealthy when its Node is NotReady',
    facts: { ...healthy, nodeReady: false },
    says: 'False NodeNotReady',
  },
  {
    name: 'unhealthy when a static pod is not ready',
    facts: { ...healthy, staticPods: { 'kube-apiserver': true, 'kube-scheduler': false } },
    says: 'False StaticPodsNotReady',
  },
  {
    name: 'healthy without a Node when Talos is ready',
    facts: { ...healthy, staticPods: { 'kube-apiserver': true } },
    says: 'True Healthy',
  },
  {
    name: 'of unknown health when it reports no readiness',
    facts: { contact: 'configured', stage: 'running', etcd },
    says: 'Unknown NotTold',
  },
  { name: 'unhealthy when Talos is not ready', facts: { ...healthy, ready: false }, says: 'False NotReady' },
])('a control-plane machine is $name', ({ facts, says }) => {
  const { status, reason } = evaluateMachineHealth(facts, 'control-plane');
  expect(`${status} ${reason}`).toBe(says);
});

test.each<{ name: string; facts?: MachineFacts; says: string }>([
  { name: 'was never probed', says: '???????' },
  // A service that cannot be probed is not known to be unhealthy.
  { name: 'is unreachable', facts: { contact: 'unreachable' }, says: 'F??????' },
  {
    name: 'is unreachable with a Ready Node',
    facts: { contact: 'unreachable', nodeReady: true },
    says: 'F????T?',
  },
  { name: 'boots', facts: { ...healthy, stage: 'booting', ready: false }, says: 'TF?T??F' },
  { name: 'has a service down', facts: { ...healthy, ready: false, services: kubelet }, says: 'TTFT??F' },
  { name: 'is healthy', facts: healthy, says: 'TTTTTTT' },
])('a machine that $name has the expected condition statuses', ({ facts, says }) => {
  const conditions = evaluateMachineConditions(facts, 'control-plane');
  expect(conditions.map((c) => c.status.charAt(0).replace('U', '?')).join('')).toBe(says);
});

test('a worker is healthy without an etcd member', () => {
  const facts: MachineFacts = { contact: 'configured', stage: 'running', ready: true };
  expect(evaluateMachineHealth(facts, 'worker').status).toBe('True');
});

describe('health history', () => {
  const at = (minute: number): Date => new Date(Date.UTC(2026, 0, 1) + minute * 60_000);
  const down: MachineFacts = { contact: 'unreachable' };

  test('keeps the time of the last probe that found the konnectivity server killed', () => {
    const killed: MachineFacts = { ...healthy, konnectivityKilled: true };
    const times = [healthy, killed, killed, healthy].reduce<MachineHistory[]>(
      (all, facts, minute) => [
        ...all,
        remember({ history: all.at(-1) ?? {} }, facts, 'control-plane', at(minute)),
      ],
      [],
    );
    expect(times.map((one) => one.konnectivityKilledAt)).toEqual([undefined, at(1), at(2), at(2)]);
  });

  test('records the etcd member ID and when the machine became unreachable', () => {
    const seen = remember({ history: {} }, healthy, 'control-plane', at(0));
    const away = remember({ history: seen, factsAt: at(0) }, down, 'control-plane', at(1));
    const still = remember({ history: away, factsAt: at(1) }, down, 'control-plane', at(2));
    const back = remember({ history: still, factsAt: at(2) }, healthy, 'control-plane', at(3));
    expect([seen, still, back].map(({ runs: _runs, ...rest }) => rest)).toEqual([
      { memberId: 'aa', disk: 'booted', healthyAt: at(0) },
      {
        memberId: 'aa',
        disk: 'booted',
        healthyAt: at(0),
        unhealthySince: at(1),
        silentSince: at(1),
        outages: expect.any(Object) as object,
      },
      { memberId: 'aa', disk: 'booted', healthyAt: at(0), apiReturnedAt: at(3) },
    ]);
  });

  test('unknown health neither starts nor stops the timer', () => {
    const unknown: MachineFacts = { contact: 'configured' };
    const away = { unhealthySince: at(1) };
    expect(remember({ history: {} }, unknown, 'worker', at(2)).unhealthySince).toBeUndefined();
    expect(remember({ history: away, factsAt: at(1) }, unknown, 'worker', at(2))).toMatchObject(away);
  });

  test.each([
    ['is kept with probes every minute', 5, 6, 1],
    ['moves forward after an hour without probes', 5, 65, 59.5],
    ['is clamped when the clock is set back', 5, 0, 0],
  ])('the start of an outage %s', (_, lookedAt, now, since) => {
    const known = { history: { unhealthySince: at(1) }, factsAt: at(lookedAt) };
    expect(remember(known, down, 'worker', at(now)).unhealthySince).toEqual(at(since));
  });
});
