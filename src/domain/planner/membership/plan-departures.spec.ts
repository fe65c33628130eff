/** Tests membership repair, machine removal, remediation and joins in a running control plane. */
import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { allAt } from '../../kubernetes/components';
import type { EtcdMemberFact } from '../../machine/machine-facts';
import { STRAY_AFTER_MS, UNSTARTED_AFTER_MS } from './plan-membership-repair';
import { planCluster } from '../plan-cluster';
import { RESET_DEADLINE_MS } from '../teardown/plan-machine-teardown';
import { LEAVE_LIMIT_MS, SILENCE_MS } from './plan-machine-removal';
import { CHANGE_LIMIT_MS } from './membership-change';
import { MIN_HEALTHY_MS, RETRY_PERIOD_MS } from '../remediation/replacement-rules';
import { STARTUP_LIMIT_MS, UNHEALTHY_LIMIT_MS } from '../remediation/unhealthy-machines';

const LATE = later(3_600_000);
const ago = (ms: number): Date => new Date(LATE.getTime() - ms);
const healthy = { healthyAt: T0 };

/** A control plane that has run for an hour. Machines `a`, `b` and so on are its etcd members, and `a` is the leader. */
function living(replicas: number, names = 'abcde'.slice(0, replicas)): SnapshotBuilder {
  const cluster = aCluster(replicas).at(LATE).with({ bootstrappedAt: T0, wasReady: true });
  names
    .split('')
    .forEach((name) => cluster.machine(name, 'ready', { history: { ...healthy, memberId: name } }));
  return cluster;
}

/** The history of an etcd member that has been unreachable for `ms`. */
const silent = (ms: number, memberId: string): object => ({
  history: { ...healthy, memberId, unhealthySince: ago(ms) },
});

/** An entry of etcd's member list, for a member that does not answer itself. */
const also = (id: string, hostname = id, isLearner = false): EtcdMemberFact => ({ id, hostname, isLearner });

/** Kubernetes state in which every component except the kubelet is upgraded. */
const kubeletNext = {
  versions: { ...allAt('control-plane', '1.37.0'), kubelet: '1.36.3' },
  images: { version: '1.37.0', at: LATE },
};

const word = { by: 'token:ann', at: LATE, reason: 'bad disk' };

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map((s) => `${s.type} ${s.target}`);
const refusedOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).explain.refused.map((r) => `${r.action} ${r.target} ${r.reason}`);

interface Row {
  name: string;
  given: SnapshotBuilder;
  steps: string[];
  refused?: string[];
}

const check = ({ given, steps, refused }: Row): void => {
  expect(stepsOf(given)).toEqual(steps);
  if (refused !== undefined) {
    expect(refusedOf(given)).toEqual(refused);
  }
};

describe('etcd members without a machine', () => {
  const since = (ms: number): object => ({ strays: [{ memberId: 'x', since: ago(ms) }] });
  test.each<Row>([
    {
      name: 'are marked when they are first seen',
      given: living(3).members(also('x')),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'are kept for a minute',
      given: living(3)
        .members(also('x'))
        .with(since(STRAY_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'are removed by ID after a minute',
      given: living(3).members(also('x')).with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember x'],
    },
    {
      name: 'are forgotten when they are gone',
      given: living(3).with(since(STRAY_AFTER_MS)),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'are removed one at a time',
      given: living(5)
        .members(also('x'), also('y'))
        .with({ strays: ['x', 'y'].map((memberId) => ({ memberId, since: T0 })) }),
      steps: ['RemoveMember x'],
    },
    {
      name: 'are kept if removal would break quorum',
      given: living(3, 'ab')
        .members(also('x'), also('y'))
        .with({
          strays: ['x', 'y'].map((memberId) => ({ memberId, since: T0 })),
        }),
      steps: ['CreateRequests control-planes'],
      refused: ['RemoveMember x QuorumLost'],
    },
    {
      name: 'include the former member of a machine that has a new one',
      given: living(3).members(also('x', 'c')).with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember c'],
    },
    {
      name: 'exclude the member of an unreachable machine',
      given: living(3, 'ab').machine('c', 'down', silent(1, 'cc')).members(also('cc', 'other-name')),
      steps: [],
    },
    {
      name: 'exclude the member of a machine that is gone',
      given: living(3, 'ab').machine('c', 'gone', silent(1, 'cc')).members(also('cc', 'c')),
      steps: ['Remediate c'],
    },
    {
      name: 'are kept if unstarted while a machine is joining',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', '', true))
        .with(since(UNSTARTED_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'are removed if they stay unstarted past the timeout',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', '', true))
        .with(since(UNSTARTED_AFTER_MS)),
      steps: ['RemoveMember x'],
    },
    {
      name: 'exclude the learner of a wiped machine, which cannot report its ID',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000), ...silent(1, 'before') })
        .members(also('x', 'c', true))
        .with(since(STRAY_AFTER_MS)),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'exclude an unstarted member that a wiped machine may be about to start',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000), ...silent(1, 'before') })
        .members(also('x', '', true))
        .with(since(UNSTARTED_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'include the member of a machine that someone else wiped',
      given: living(3, 'ab')
        .machine('c', 'wiped', { history: { ...healthy, memberId: 'c' } })
        .members(also('c'))
        .with({ strays: [{ memberId: 'c', since: ago(STRAY_AFTER_MS) }] }),
      steps: ['RemoveMember c'],
    },
    {
      name: 'are not removed while an earlier removal is unconfirmed',
      given: living(3)
        .members(also('x'))
        .with({
          ...since(STRAY_AFTER_MS),
          membershipChange: { memberId: 'x', sentAt: ago(CHANGE_LIMIT_MS - 1) },
        }),
      steps: [],
    },
    {
      name: 'are removed again if the removal call was lost',
      given: living(3)
        .members(also('x'))
        .with({
          ...since(STRAY_AFTER_MS),
          membershipChange: { memberId: 'x', sentAt: ago(CHANGE_LIMIT_MS) },
        }),
      steps: ['RemoveMember x'],
    },
  ])('$name', check);
});

describe('removing a control-plane machine', () => {
  const leaving = { neverClaimed: false, deprovisionRequestedAt: ago(60_000) };
  test.each<Row>([
    {
      name: 'it first leaves etcd by itself',
      given: living(3, 'abcd').leaving('d', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'it leaves etcd even if the response to its config was lost',
      given: living(3).machine('d', 'ready', { configAppliedAt: undefined }).leaving('d', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'it does not count as unconfigured while it installs with that config',
      given: living(3)
        .machine('d', 'down', { configAppliedAt: undefined, configSent: true })
        .leaving('d', leaving),
      steps: ['RecordLeft d'],
    },
    {
      name: 'a peer removes its member if it has since become unreachable',
      given: living(3)
        .machine('d', 'down', { ...silent(SILENCE_MS, 'd'), configAppliedAt: undefined })
        .members(also('d'))
        .leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'it leaves etcd even if the bootstrap is not recorded yet',
      given: living(3, 'abcd')
        .with({ bootstrappedAt: undefined, bootstrapSentAt: ago(60_000), bootstrapMachineId: 'a' })
        .leaving('d', leaving),
      steps: ['RecordBootstrapped a', 'LeaveEtcd d'],
    },
    {
      name: 'nothing else happens until it has left',
      given: living(3, 'abcd')
        .leaving('d', leaving)
        .with({ membershipChange: { memberId: 'd', sentAt: ago(1000) } }),
      steps: [],
    },
    {
      name: 'a briefly unreachable machine is given time to return',
      given: living(3)
        .machine('d', 'down', silent(SILENCE_MS - 1, 'd'))
        .members(also('d'))
        .leaving('d', leaving),
      steps: [],
    },
    {
      name: 'a peer removes the member of a machine that stays unreachable',
      given: living(3).machine('d', 'down', silent(SILENCE_MS, 'd')).members(also('d')).leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'a peer removes the member after leaving has timed out',
      given: living(3, 'abc')
        .machine('d', 'ready', { removal: { leaveAskedAt: ago(LEAVE_LIMIT_MS) } })
        .leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'the learner of a joining machine is removed',
      given: living(3)
        .machine('d', 'down', silent(SILENCE_MS, 'd'))
        .members(also('d', 'd', true))
        .leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'it waits if leaving would break quorum, and reports the member counts',
      given: living(3, 'ab').machine('c', 'down', silent(1, 'c')).members(also('c')).leaving('b', leaving),
      steps: ['CreateRequests control-planes'],
      refused: ['LeaveEtcd b QuorumAtRisk'],
    },
    {
      name: 'it waits while quorum is lost',
      given: living(3, 'a')
        .machine('b', 'down', silent(1, 'b'))
        .machine('c', 'down', silent(SILENCE_MS, 'c'))
        .members(also('b'), also('c'))
        .leaving('c', leaving),
      steps: ['CreateRequests control-planes'],
      refused: ['LeaveEtcd c QuorumLost'],
    },
    {
      name: 'the last member of a running cluster stays',
      given: living(1).leaving('a', leaving),
      steps: ['CreateRequests control-planes'],
      refused: ['LeaveEtcd a LastVoter'],
    },
    {
      name: 'two departing machines leave one after the other',
      given: living(3, 'abcde').leaving('d', leaving).leaving('e', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'of two departing machines, the one that quorum allows goes first',
      given: living(3, 'ab')
        .machine('c', 'down', silent(SILENCE_MS, 'c'))
        .members(also('c'))
        .leaving('b', { ...leaving, deprovisionRequestedAt: ago(90_000) })
        .leaving('c', leaving),
      steps: ['CreateRequests control-planes', 'RemoveMember c'],
    },
    {
      name: 'its departure from etcd is recorded first',
      given: living(3).machine('d', 'waiting').leaving('d', leaving),
      steps: ['RecordLeft d'],
    },
    {
      name: 'it is reset after it has left etcd',
      given: living(3)
        .machine('d', 'waiting', { removal: { leftAt: ago(1000) } })
        .leaving('d', leaving),
      steps: ['ResetMachine d'],
    },
    {
      name: 'it joined again before it was reset: it leaves again',
      given: living(3)
        .machine('d', 'ready', { removal: { leftAt: ago(1000) } })
        .leaving('d', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'an unreachable machine is not deprovisioned before the reset deadline',
      given: living(3)
        .machine('d', 'down', { removal: { leftAt: ago(RESET_DEADLINE_MS - 1) } })
        .leaving('d', leaving),
      steps: [],
    },
    {
      name: 'its replacement joins without waiting for that deadline',
      given: living(3, 'ab')
        .machine('c', 'down', { removal: { leftAt: ago(1000) } })
        .leaving('c', leaving)
        .machine('d', 'maintenance'),
      steps: ['ApplyConfig d'],
    },
    {
      name: 'kubelet upgrades wait, because its older API server may return',
      given: 'abc'
        .split('')
        .reduce(
          (given, name) => given.marked(name, { kubernetes: kubeletNext }),
          living(3).with({ spec: { ...A_SPEC, kubernetesVersion: '1.37.0' } }),
        )
        .machine('d', 'down', { removal: { leftAt: ago(1000) } })
        .leaving('d', leaving),
      steps: [],
    },
    {
      name: 'an unreachable machine is deprovisioned at the reset deadline',
      given: living(3)
        .machine('d', 'down', { removal: { leftAt: ago(RESET_DEADLINE_MS) } })
        .leaving('d', leaving),
      steps: ['OpenGate d'],
    },
    {
      name: 'a wiped machine is deprovisioned',
      given: living(3)
        .machine('d', 'wiped', { removal: { leftAt: ago(1000) }, resetSentAt: ago(900) })
        .leaving('d', leaving),
      steps: ['OpenGate d'],
    },
    {
      name: 'an offline provider is waited for',
      given: living(3)
        .machine('d', 'wiped', { removal: { leftAt: ago(1000) }, resetSentAt: ago(900) })
        .leaving('d', { ...leaving, gateOpenedAt: ago(800) }),
      steps: [],
    },
    {
      name: 'a machine that joins etcd while it awaits its provider leaves etcd before it is reset',
      given: living(1)
        .machine('d', 'ready', {
          removal: { leftAt: ago(2 * RESET_DEADLINE_MS) },
          history: { memberId: 'd' },
        })
        .leaving('d', { ...leaving, gateOpenedAt: ago(RESET_DEADLINE_MS) }),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'it is not reset while the members disagree about whether it has joined',
      given: living(1)
        .machine('d', 'ready', {
          removal: { leftAt: ago(2 * RESET_DEADLINE_MS) },
          history: { memberId: 'd' },
        })
        .seen('a', {
          etcd: { memberId: 'a', members: [also('a')], isLearner: false, alarms: [], leaderId: 'a' },
        })
        .leaving('d', { ...leaving, gateOpenedAt: ago(RESET_DEADLINE_MS) }),
      steps: [],
    },
    {
      name: 'a peer removes it if it is unreachable',
      given: living(3)
        .machine('d', 'down', { ...silent(SILENCE_MS, 'd'), removal: { leftAt: ago(2 * RESET_DEADLINE_MS) } })
        .members(also('d'))
        .leaving('d', { ...leaving, gateOpenedAt: ago(RESET_DEADLINE_MS) }),
      steps: ['RemoveMember d'],
    },
    {
      name: 'after it is destroyed, its Node and then its record are deleted',
      given: living(3)
        .machine('d', 'gone', { removal: { leftAt: ago(1000) } })
        .leaving('d', { ...leaving, gateOpenedAt: ago(800), phase: 'Deprovisioned' }),
      steps: ['RemoveTraces d', 'ForgetRequest d'],
    },
    {
      name: 'a peer removes the member of a machine that is gone, at once',
      given: living(3).machine('d', 'gone', silent(0, 'd')).members(also('d')).leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'no member is removed while no machine reports the member list',
      given: living(3, '')
        .machine('a', 'down')
        .machine('b', 'down')
        .machine('c', 'down')
        .leaving('c', leaving),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'nothing changes while members disagree',
      given: living(3, 'abcd')
        .seen('a', {
          etcd: { memberId: 'a', members: [also('a')], isLearner: false, alarms: [], leaderId: 'a' },
        })
        .leaving('d', leaving),
      steps: [],
    },
  ])('$name', check);
});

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
      name: 'leaves etcd',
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

describe('remediation', () => {
  const dead = (ms: number): SnapshotBuilder =>
    living(3, 'ab').machine('c', 'down', silent(ms, 'c')).members(also('c'));
  test.each<Row>([
    { name: 'one missed probe changes nothing', given: dead(0), steps: [] },
    { name: 'unhealthy for less than the limit', given: dead(UNHEALTHY_LIMIT_MS - 1), steps: [] },
    { name: 'unhealthy for the limit', given: dead(UNHEALTHY_LIMIT_MS), steps: ['Remediate c'], refused: [] },
    {
      name: 'lost by its provider: at once',
      given: living(3, 'ab').machine('c', 'gone', silent(0, 'c')).members(also('c')),
      steps: ['Remediate c'],
    },
    {
      name: 'locked',
      given: living(3, 'ab')
        .machine('c', 'down', { ...silent(UNHEALTHY_LIMIT_MS, 'c'), locked: true })
        .members(also('c')),
      steps: [],
      refused: ['Remediate c Locked'],
    },
    {
      name: 'kept',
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
      name: 'a request to replace the only machine',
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
      given: living(4, 'abcd')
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
  ['grows', living(3, 'a').machine('b', 'maintenance'), 'Scaling'],
  ['shrinks', living(1, 'abc'), 'Scaling'],
  ['has lost a machine', living(3, 'ab').machine('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c')), 'Degraded'],
  ['is as it was asked to be', living(3), 'Ready'],
])('a control plane that %s', (_, given, state) => {
  expect(planCluster(given.build()).state).toBe(state);
});
