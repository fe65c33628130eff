import { aCluster, later } from '../../../../test/support/a-cluster';
import { ago, living, silent, also, type Row, check } from '../../../../test/support/a-running-control-plane';
import { planCluster } from '../plan-cluster';
import { UNHEALTHY_LIMIT_MS } from '../observe/health/unhealthy-machines';

describe('resizing', () => {
  const named = { id: 'cps', name: 'control-planes', replicas: 1, sourceKind: 'machines' } as const;
  test.each<Row>([
    {
      name: 'scale-down counts a voter whose config response was lost',
      given: living(1, 'a')
        .machine('b', 'down', silent(1, 'b'))
        .members(also('b'))
        .machine('c', 'ready', { configAppliedAt: undefined }),
      steps: ['RequestDeprovision b'],
    },
    {
      name: 'scale-up requests machines',
      given: living(3, 'a'),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'new machines join one at a time',
      given: living(3, 'a').machine('b', 'maintenance').machine('c', 'maintenance'),
      steps: ['ApplyConfig b'],
    },
    {
      name: 'no machine joins while another is joining',
      given: living(3, 'a')
        .machine('b', 'installing', { configAppliedAt: ago(30_000) })
        .machine('c', 'maintenance'),
      steps: [],
    },
    {
      name: 'the next machine joins when the previous one is a voter',
      given: living(3, 'ab').machine('c', 'maintenance'),
      steps: ['ApplyConfig c'],
    },
    {
      name: 'no machine joins while etcd has no quorum',
      given: living(3, 'a')
        .machine('b', 'down', silent(1, 'b'))
        .members(also('b'))
        .machine('c', 'maintenance'),
      steps: [],
      refused: ['ApplyConfig c QuorumLost'],
    },
    {
      name: 'no machine joins while etcd would refuse it, which would block replacing the lost one',
      given: living(5, 'ab')
        .machine('c', 'down', silent(1, 'c'))
        .members(also('c'))
        .machine('d', 'maintenance')
        .machine('e', 'maintenance'),
      steps: [],
      refused: ['ApplyConfig d VoterAway'],
    },
    {
      name: 'a lost machine is replaced before a new one joins',
      given: living(5, 'ab')
        .machine('c', 'gone', silent(1, 'c'))
        .members(also('c'))
        .machine('d', 'maintenance')
        .machine('e', 'maintenance'),
      steps: ['Remediate c'],
      refused: ['ApplyConfig d VoterAway'],
    },
    {
      name: 'scale-down removes the newest machine, one at a time',
      given: living(1, 'a')
        .machine('b', 'ready', {})
        .machine('c', 'ready', {})
        .requested('c', { createdAt: later(10) }),
      steps: ['RequestDeprovision c'],
    },
    {
      name: 'scale-down prefers the fullest failure domain over the newest machine',
      given: living(2, 'abc')
        .marked('a', { failureDomain: 'east' })
        .marked('b', { failureDomain: 'east' })
        .marked('c', { failureDomain: 'west' })
        .requested('c', { createdAt: later(10) }),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'scale-down prefers an unhealthy machine',
      given: living(2, 'ab').machine('c', 'down', silent(1, 'c')).members(also('c')),
      steps: ['RequestDeprovision c'],
    },
    {
      name: 'scale-down removes machines that have not joined at once',
      given: living(1, 'a').machine('b', 'maintenance').request('c'),
      steps: ['RequestDeprovision c', 'RequestDeprovision b'],
    },
    {
      name: 'scale-down spares the machine that is being bootstrapped',
      given: aCluster(1)
        .with({ bootstrapMachineId: 'b', bootstrapSentAt: ago(1) })
        .machine('a', 'waiting')
        .machine('b', 'waiting'),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'the bootstrap machine is spared even if all machines have an outdated size',
      given: aCluster(1)
        .with({ bootstrapMachineId: 'a', bootstrapSentAt: ago(1) })
        .machine('a', 'waiting')
        .requested('a', { outdated: true })
        .machine('b', 'installing'),
      steps: [],
    },
    {
      name: 'scale-down waits while a machine is being removed',
      given: living(1, 'abc').leaving('c', { deprovisionRequestedAt: ago(1), neverClaimed: false }),
      steps: ['LeaveEtcd c'],
    },
    {
      name: 'a size change first requests one extra machine',
      given: living(3).requested('a', { outdated: true }),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'an outdated machine stays until its replacement is a voter',
      given: living(3).requested('a', { outdated: true }).machine('d', 'maintenance'),
      steps: ['ApplyConfig d'],
    },
    {
      name: 'an outdated machine is removed once its replacement is a voter',
      given: living(3, 'abcd').requested('a', { outdated: true }),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'a machine that the template adds by ID joins like any other',
      given: living(1, '')
        .set({ ...named, replicas: 2, wantedMachineIds: ['a', 'b'] })
        .bare('a', 'ready')
        .bare('b', 'maintenance')
        .named('a', 'allocated')
        .named('b', 'allocated'),
      steps: ['ApplyConfig b'],
    },
    {
      name: 'a machine that the template drops waits for its replacements',
      given: living(1, '')
        .set({ ...named, wantedMachineIds: ['b'] })
        .bare('a', 'ready')
        .bare('b', 'installing', { configAppliedAt: ago(30_000) })
        .named('b', 'allocated'),
      steps: [],
    },
    {
      name: 'a dropped machine is marked for removal once its replacements are voters',
      given: living(1, '')
        .set({ ...named, wantedMachineIds: ['b'] })
        .bare('a', 'ready')
        .bare('b', 'ready')
        .named('b', 'allocated'),
      steps: ['MarkRemoval a'],
    },
    {
      name: 'a dropped machine leaves etcd once it is marked for removal',
      given: living(1, '')
        .set({ ...named, wantedMachineIds: ['b'] })
        .bare('a', 'ready', { removal: { requestedAt: ago(1000) } })
        .bare('b', 'ready')
        .named('b', 'allocated'),
      steps: ['LeaveEtcd a'],
    },
    {
      name: 'a dropped machine returns to its owner when it is wiped',
      given: living(1, '')
        .set({ ...named, wantedMachineIds: ['b'] })
        .bare('a', 'wiped', { removal: { requestedAt: ago(1000), leftAt: ago(900) }, resetSentAt: ago(800) })
        .bare('b', 'ready')
        .named('b', 'allocated'),
      steps: ['RemoveTraces a', 'ReleaseMachine a'],
    },
  ])('$name', check);

  test('the leader transfers leadership before it leaves', () => {
    const { steps } = planCluster(
      living(3, 'abcd')
        .leaving('a', { deprovisionRequestedAt: ago(1), neverClaimed: false })
        .build(),
    );
    expect(steps).toMatchObject([{ type: 'LeaveEtcd', forfeitLeadership: true, disruptive: true }]);
  });
});

const STARTING = { ready: false, kubernetesReady: false, staticPods: { 'kube-apiserver': false } };
/** Talos calls a hidden node ready until its kubelet has reported a static pod. */
const WITHOUT_PODS = { ready: true, kubernetesReady: false, staticPods: {} };

test.each([
  ['grows is Scaling', living(3, 'a').machine('b', 'maintenance'), 'Scaling'],
  [
    'waits for the API server of a new member is Scaling',
    living(3)
      .marked('c', { history: {}, configAppliedAt: ago(30_000) })
      .seen('c', STARTING),
    'Scaling',
  ],
  [
    'waits for the first static pod of a new member is Scaling',
    living(3)
      .marked('c', { history: {}, configAppliedAt: ago(30_000) })
      .seen('c', WITHOUT_PODS),
    'Scaling',
  ],
  [
    'has waited an hour for the first static pod of a new member is Degraded',
    living(3)
      .marked('c', { history: {}, configAppliedAt: ago(3_600_000) })
      .seen('c', WITHOUT_PODS),
    'Degraded',
  ],
  [
    'has lost the API server of an old member is Degraded',
    living(3)
      .marked('c', { history: { healthyAt: ago(60_000) } })
      .seen('c', STARTING),
    'Degraded',
  ],
  ['shrinks is Scaling', living(1, 'abc'), 'Scaling'],
  [
    'has lost a machine is Degraded',
    living(3, 'ab').machine('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c')),
    'Degraded',
  ],
  ['matches its spec is Ready', living(3), 'Ready'],
])('a control plane that %s', (_, given, state) => {
  expect(planCluster(given.build()).state).toBe(state);
});
