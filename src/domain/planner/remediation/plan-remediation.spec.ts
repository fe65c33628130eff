import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  LATE,
  ago,
  healthy,
  living,
  silent,
  also,
  word,
  stepsOf,
  type Row,
  check,
} from '../../../../test/support/a-running-control-plane';
import { planCluster } from '../plan-cluster';
import { RETRY_PERIOD_MS } from '../observe/health/unhealthy-machines';
import { MIN_HEALTHY_MS } from './replacement-rules';
import { STARTUP_LIMIT_MS } from '../../machines/startup-progress';
import { UNHEALTHY_LIMIT_MS } from '../observe/health/unhealthy-machines';

describe('remediation', () => {
  const dead = (ms: number): SnapshotBuilder =>
    living(3, 'ab').machine('c', 'down', silent(ms, 'c')).members(also('c'));
  const withoutApiServer = (given: SnapshotBuilder, name = 'b'): SnapshotBuilder =>
    given.seen(name, { ready: false, kubernetesReady: false }).marked(name, silent(UNHEALTHY_LIMIT_MS, name));
  const withoutKubelet = (given: SnapshotBuilder, name: string): SnapshotBuilder =>
    given
      .seen(name, {
        ready: false,
        services: {
          etcd: { state: 'Running', healthy: true },
          kubelet: { state: 'Running', healthy: false },
        },
      })
      .marked(name, silent(UNHEALTHY_LIMIT_MS, name));
  test.each<Row>([
    { name: 'one missed probe changes nothing', given: dead(0), steps: [] },
    { name: 'a machine is kept before the health timeout', given: dead(UNHEALTHY_LIMIT_MS - 1), steps: [] },
    {
      name: 'a machine is replaced at the health timeout',
      given: dead(UNHEALTHY_LIMIT_MS),
      steps: ['Remediate c'],
      refused: [],
    },
    {
      name: 'a machine that its provider lost is replaced at once',
      given: living(3, 'ab').machine('c', 'gone', silent(0, 'c')).members(also('c')),
      steps: ['Remediate c'],
    },
    {
      name: 'a locked machine is not replaced',
      given: living(3, 'ab')
        .machine('c', 'down', { ...silent(UNHEALTHY_LIMIT_MS, 'c'), locked: true })
        .members(also('c')),
      steps: [],
      refused: ['Remediate c Locked'],
    },
    {
      name: 'a machine that is excluded from replacement is not replaced',
      given: living(3, 'ab')
        .machine('c', 'gone', { ...silent(UNHEALTHY_LIMIT_MS, 'c'), kept: word })
        .members(also('c')),
      steps: [],
      refused: ['Remediate c Kept'],
    },
    {
      name: 'a requested replacement skips the health timeout',
      given: living(3, 'ab')
        .machine('c', 'down', { ...silent(0, 'c'), replacementAsked: word })
        .members(also('c')),
      steps: ['Remediate c'],
    },
    {
      name: 'a healthy machine is replaced on request',
      given: living(3, 'ab').machine('c', 'ready', { history: healthy, replacementAsked: word }),
      steps: ['Remediate c'],
    },
    {
      name: 'a request for a machine excluded from replacement is refused at once',
      given: living(3, 'ab').machine('c', 'ready', { history: healthy, kept: word, replacementAsked: word }),
      steps: ['RefuseReplacement c'],
      refused: ['Remediate c Kept'],
    },
    {
      name: 'a request is refused for quorum while another machine is down',
      given: living(3, 'a')
        .machine('b', 'down', silent(0, 'b'))
        .machine('c', 'ready', { history: healthy, replacementAsked: word })
        .members(also('b')),
      steps: ['RefuseReplacement c'],
      refused: ['Remediate c QuorumAtRisk'],
    },
    {
      name: 'a request to replace the only machine is refused without a backup',
      given: living(1, '').machine('a', 'ready', { history: healthy, replacementAsked: word }),
      steps: ['RefuseReplacement a'],
      refused: ['Remediate a BackupRequired'],
    },
    {
      name: 'a request waits while the machine is bootstrapping etcd',
      given: aCluster(1)
        .at(LATE)
        .with({ bootstrapMachineId: 'a', bootstrapSentAt: LATE })
        .machine('a', 'waiting', { replacementAsked: word }),
      steps: [],
      refused: ['Remediate a MembershipStarting'],
    },
    {
      name: 'a request waits for a fresh member list',
      given: living(3, 'ab')
        .machine('c', 'ready', { history: healthy, replacementAsked: word, factsAt: LATE })
        .at(later(3_600_000 + 20_000)),
      steps: [],
      refused: ['Remediate c MembershipStale'],
    },
    {
      name: 'a machine listed by ID is left to its owner',
      given: living(3, 'ab')
        .bare('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c'))
        .members(also('c'))
        .request('d'),
      steps: [],
      refused: ['Remediate c NotOwned'],
    },
    {
      name: 'a machine that only the platform cannot reach is not replaced',
      given: dead(UNHEALTHY_LIMIT_MS).seen('c', { nodeReady: true }),
      steps: [],
      refused: ['Remediate c NodeStillReady'],
    },
    {
      name: 'a machine that only the platform cannot reach is replaced on request',
      given: dead(UNHEALTHY_LIMIT_MS).seen('c', { nodeReady: true }).marked('c', { replacementAsked: word }),
      steps: ['Remediate c'],
    },
    {
      name: 'too many unhealthy machines stop replacement',
      given: living(3, 'a')
        .machine('b', 'down', silent(UNHEALTHY_LIMIT_MS, 'b'))
        .machine('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c'))
        .members(also('b'), also('c')),
      steps: [],
      refused: ['Remediate b TooManyUnhealthy', 'Remediate c TooManyUnhealthy'],
    },
    {
      name: 'a member that is gone is replaced although another has lost its API server',
      given: withoutApiServer(living(3, 'ab').machine('c', 'gone', silent(0, 'c')).members(also('c'))),
      steps: ['Remediate c'],
    },
    {
      name: 'a dead member is not replaced while another has lost its API server',
      given: withoutApiServer(dead(UNHEALTHY_LIMIT_MS)),
      steps: [],
      refused: ['Remediate b TooManyUnhealthy', 'Remediate c TooManyUnhealthy'],
    },
    {
      name: 'a dead member is replaced on request while another has lost its API server',
      given: withoutApiServer(dead(UNHEALTHY_LIMIT_MS)).marked('c', { replacementAsked: word }),
      steps: ['Remediate c'],
    },
    {
      name: 'a member without an API server is not replaced on request while etcd needs it',
      given: withoutApiServer(dead(UNHEALTHY_LIMIT_MS)).marked('b', { replacementAsked: word }),
      steps: ['RefuseReplacement b'],
      refused: ['Remediate b QuorumAtRisk', 'Remediate c TooManyUnhealthy'],
    },
    {
      name: 'a working member is not replaced on request while another has lost its API server',
      given: withoutApiServer(living(3)).marked('c', { replacementAsked: word }),
      steps: ['RefuseReplacement c'],
      refused: ['Remediate b TooManyUnhealthy', 'Remediate c TooManyUnhealthy'],
    },
    {
      name: 'one of two members with a broken kubelet is replaced on request',
      given: withoutKubelet(withoutKubelet(living(3), 'b'), 'c').marked('c', { replacementAsked: word }),
      steps: ['Remediate c'],
    },
    {
      name: 'a member whose Talos API hangs is not replaced on request while no other serves',
      given: withoutApiServer(withoutApiServer(dead(UNHEALTHY_LIMIT_MS)), 'a')
        .seen('c', { kubernetesAnswers: true, kubernetesServes: true })
        .marked('c', { replacementAsked: word }),
      steps: ['RefuseReplacement c'],
      refused: ['Remediate a TooManyUnhealthy', 'Remediate b TooManyUnhealthy', 'Remediate c LastServer'],
    },
    {
      name: 'two of three members that are gone are not replaced without quorum',
      given: living(3, 'a')
        .machine('b', 'gone', silent(0, 'b'))
        .machine('c', 'gone', silent(0, 'c'))
        .members(also('b'), also('c')),
      steps: [],
      refused: ['Remediate b QuorumLost', 'Remediate c QuorumLost'],
    },
    {
      name: 'with two of five unhealthy, only the one unhealthy for longer is replaced',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS, 'd'))
        .machine('e', 'down', silent(UNHEALTHY_LIMIT_MS + 1, 'e'))
        .members(also('d'), also('e')),
      steps: ['Remediate e'],
    },
    {
      name: 'a machine without an etcd member is replaced first',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS + 1, 'd'))
        .members(also('d'))
        .machine('e', 'gone'),
      steps: ['Remediate e'],
    },
    {
      name: 'it waits for an earlier replacement to become healthy',
      given: dead(UNHEALTHY_LIMIT_MS)
        .remediated({ hostname: 'x', replacementRequestId: 'request-d', startedAt: ago(60_000) })
        .request('d'),
      steps: ['RequestDeprovision d'],
    },
    {
      name: 'it waits for the replacement of another machine to become healthy',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS, 'd'))
        .members(also('d'), { ...also('e'), isLearner: true })
        .machine('e', 'installing', { configAppliedAt: ago(60_000) })
        .remediated({ hostname: 'x', replacementRequestId: 'request-e', startedAt: ago(90_000) }),
      steps: [],
      refused: ['Remediate d RemediationInProgress'],
    },
    {
      name: 'it waits while a machine is leaving the control plane',
      given: living(3, 'abcd')
        .machine('e', 'down', silent(UNHEALTHY_LIMIT_MS, 'e'))
        .members(also('e'))
        .leaving('d', { neverClaimed: false, deprovisionRequestedAt: ago(1000) })
        .with({ membershipChange: { memberId: 'd', sentAt: ago(500) } }),
      steps: [],
      refused: ['Remediate e MachineBeingDeleted'],
    },
    {
      name: 'it waits while another machine is a learner',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS, 'd'))
        .members(also('d'), { ...also('e'), isLearner: true })
        .machine('e', 'installing', { configAppliedAt: ago(60_000) }),
      steps: [],
      refused: ['Remediate d MachineJoining'],
    },
    {
      name: 'it does not wait for a join that etcd refuses until the lost member is removed',
      given: living(5, 'ab')
        .machine('c', 'gone', silent(1, 'c'))
        .members(also('c'))
        .machine('d', 'installing', { configAppliedAt: ago(60_000) })
        .machine('e', 'maintenance'),
      steps: ['Remediate c'],
    },
    {
      name: 'a failed replacement is not replaced before the retry delay',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(RETRY_PERIOD_MS - 1),
      }),
      steps: [],
      refused: ['Remediate c RetryTooSoon'],
    },
    {
      name: 'a failed replacement is replaced after the retry delay',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(RETRY_PERIOD_MS),
      }),
      steps: ['Remediate c'],
    },
    {
      name: 'replacement stops at the retry limit',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(MIN_HEALTHY_MS - 1),
        attempt: 4,
      }),
      steps: [],
      refused: ['Remediate c RetriesExhausted'],
    },
    {
      name: 'a replacement that lasted long enough resets the retry count',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(MIN_HEALTHY_MS),
        attempt: 4,
      }),
      steps: ['Remediate c'],
    },
    {
      name: 'a one-machine control plane waits for a user',
      given: living(1, '').machine('a', 'down', silent(UNHEALTHY_LIMIT_MS, 'a')),
      steps: [],
      refused: ['Remediate a BackupRequired'],
    },
    {
      name: 'neither member of a two-member etcd is replaced',
      given: living(2, 'a').machine('b', 'down', silent(UNHEALTHY_LIMIT_MS, 'b')).members(also('b')),
      steps: [],
      refused: ['Remediate b QuorumLost'],
    },
    {
      name: 'a machine that was never healthy gets the longer startup timeout',
      given: living(3, 'ab').machine('c', 'installing', { configAppliedAt: ago(STARTUP_LIMIT_MS - 1) }),
      steps: [],
    },
    {
      name: 'a machine that was never healthy is replaced after the startup timeout',
      given: living(3, 'ab').machine('c', 'installing', { configAppliedAt: ago(STARTUP_LIMIT_MS) }),
      steps: ['Remediate c'],
    },
    {
      name: 'that timeout also ends between the rare probes of a cluster whose steps fail',
      given: living(3, 'ab').machine('c', 'installing', {
        configAppliedAt: ago(STARTUP_LIMIT_MS),
        history: { resumedAt: ago(0) },
      }),
      steps: ['Remediate c'],
    },
    {
      name: 'that timeout does not end just after a long wait in the queue',
      given: living(3, 'ab').machine('c', 'installing', {
        configAppliedAt: ago(STARTUP_LIMIT_MS),
        history: { heldUpAt: ago(0) },
      }),
      steps: [],
    },
    {
      name: 'a machine that rejects its config is not replaced',
      given: living(3, 'ab').machine('c', 'maintenance', {
        firstSeenAt: T0,
        configRejection: { hash: 'hash', message: 'no', at: ago(1000) },
      }),
      steps: [],
      refused: [],
    },
    {
      name: 'a remediation ends when the replacement is healthy',
      given: living(3).remediated({ hostname: 'x', replacementRequestId: 'request-c' }),
      steps: ['EndRemediation x'],
    },
    {
      name: 'a remediation fails when its replacement is replaced too',
      given: living(3)
        .remediated({ hostname: 'x', replacementRequestId: 'request-y' })
        .remediated({ hostname: 'y', replacementRequestId: 'request-z' })
        .request('z', { id: 'request-z' })
        .leaving('z'),
      steps: ['ForgetRequest z', 'EndRemediation x', 'EndRemediation y'],
    },
    {
      name: 'a worker is replaced while its control plane is available',
      given: living(3)
        .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 3 })
        .machine('w1', 'ready', { setId: 'w' })
        .machine('w2', 'ready', { setId: 'w' })
        .machine('w3', 'gone', { setId: 'w', history: healthy }),
      steps: ['Remediate w3'],
    },
    {
      name: 'a worker is not replaced while its control plane is unavailable',
      given: living(1)
        .seen('a', { kubernetesReady: false })
        .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
        .machine('w1', 'gone', { setId: 'w', history: healthy }),
      steps: [],
      refused: ['Remediate w1 ControlPlaneAway'],
    },
  ])('$name', check);

  test('a dead machine and a removal that waits for it do not deadlock', () => {
    const given = dead(UNHEALTHY_LIMIT_MS).leaving('b', {
      deprovisionRequestedAt: ago(1),
      neverClaimed: false,
    });
    expect(stepsOf(given)).toEqual(['CreateRequests control-planes', 'Remediate c']);
  });

  test('a refusal shows the member counts', () => {
    const { explain, conditions } = planCluster(
      living(3, 'a')
        .machine('b', 'down', silent(UNHEALTHY_LIMIT_MS, 'b'))
        .machine('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c'))
        .members(also('b'), also('c'))
        .build(),
    );
    expect(explain.refused[0]?.arithmetic).toEqual({ unhealthy: 2, maxUnhealthy: 1, of: 3 });
    expect(conditions.find((c) => c.type === 'MachinesHealthy')).toMatchObject({
      status: 'False',
      reason: 'NoAnswer',
    });
  });
});

test.each([
  ['one of three', living(3, 'ab').machine('c', 'down', silent(60_000, 'c')).members(also('c')), true],
  ['one of two', living(2, 'a').machine('b', 'down', silent(60_000, 'b')).members(also('b')), false],
])('a silent member, %s, is said to be replaced only if quorum allows that', (_, given, isPromised) => {
  expect(JSON.stringify(planCluster(given.build())).includes('will be replaced unless')).toBe(isPromised);
});
