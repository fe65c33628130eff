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

describe('members that no machine owns', () => {
  const since = (ms: number): object => ({ strays: [{ memberId: 'x', since: ago(ms) }] });
  test.each<Row>([
    {
      name: 'are marked when they are first seen',
      given: living(3).members(also('x')),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'stay for a minute',
      given: living(3)
        .members(also('x'))
        .with(since(STRAY_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'and are removed by id after it',
      given: living(3).members(also('x')).with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember x'],
    },
    {
      name: 'are forgotten when they are gone',
      given: living(3).with(since(STRAY_AFTER_MS)),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'one at a time',
      given: living(5)
        .members(also('x'), also('y'))
        .with({ strays: ['x', 'y'].map((memberId) => ({ memberId, since: T0 })) }),
      steps: ['RemoveMember x'],
    },
    {
      name: 'not when etcd would lose its quorum by it',
      given: living(3, 'ab')
        .members(also('x'), also('y'))
        .with({
          strays: ['x', 'y'].map((memberId) => ({ memberId, since: T0 })),
        }),
      steps: ['CreateRequests control-planes'],
      refused: ['RemoveMember x QuorumLost'],
    },
    {
      name: 'an earlier life of a machine that has another member now is one of them',
      given: living(3).members(also('x', 'c')).with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember c'],
    },
    {
      name: 'the member of a machine that is silent is none',
      given: living(3, 'ab').machine('c', 'down', silent(1, 'cc')).members(also('cc', 'other-name')),
      steps: [],
    },
    {
      name: 'the member of a machine that is gone is none',
      given: living(3, 'ab').machine('c', 'gone', silent(1, 'cc')).members(also('cc', 'c')),
      steps: ['Remediate c'],
    },
    {
      name: 'one without a name may be of the machine that joins right now',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', '', true))
        .with(since(UNSTARTED_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'but not for ever',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', '', true))
        .with(since(UNSTARTED_AFTER_MS)),
      steps: ['RemoveMember x'],
    },
    {
      name: 'the new member of a machine that was wiped, and cannot tell it while it learns, is none',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000), ...silent(1, 'before') })
        .members(also('x', 'c', true))
        .with(since(STRAY_AFTER_MS)),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'nor is one without a name, which may be about to start there',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000), ...silent(1, 'before') })
        .members(also('x', '', true))
        .with(since(UNSTARTED_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'a machine that was wiped behind our back has lost its member',
      given: living(3, 'ab')
        .machine('c', 'wiped', { history: { ...healthy, memberId: 'c' } })
        .members(also('c'))
        .with({ strays: [{ memberId: 'c', since: ago(STRAY_AFTER_MS) }] }),
      steps: ['RemoveMember c'],
    },
    {
      name: 'nothing follows while a removal is not confirmed',
      given: living(3)
        .members(also('x'))
        .with({
          ...since(STRAY_AFTER_MS),
          membershipChange: { memberId: 'x', sentAt: ago(CHANGE_LIMIT_MS - 1) },
        }),
      steps: [],
    },
    {
      name: 'one that got lost is made again',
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

describe('the end of one machine of a control plane', () => {
  const leaving = { neverClaimed: false, deprovisionRequestedAt: ago(60_000) };
  test.each<Row>([
    {
      name: 'leaves etcd by itself first',
      given: living(3, 'abcd').leaving('d', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'also when the answer to its config was lost',
      given: living(3).machine('d', 'ready', { configAppliedAt: undefined }).leaving('d', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'nor is it handed over as one without secrets while it installs with that config',
      given: living(3)
        .machine('d', 'down', { configAppliedAt: undefined, configSent: true })
        .leaving('d', leaving),
      steps: ['RecordLeft d'],
    },
    {
      name: 'and when it is silent by now: a peer removes its member',
      given: living(3)
        .machine('d', 'down', { ...silent(SILENCE_MS, 'd'), configAppliedAt: undefined })
        .members(also('d'))
        .leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'also when nobody has noted yet that etcd was started',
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
      name: 'silent at leave: it may answer again',
      given: living(3)
        .machine('d', 'down', silent(SILENCE_MS - 1, 'd'))
        .members(also('d'))
        .leaving('d', leaving),
      steps: [],
    },
    {
      name: 'silent for longer: a peer removes its member',
      given: living(3).machine('d', 'down', silent(SILENCE_MS, 'd')).members(also('d')).leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'it tried long enough: a peer removes its member',
      given: living(3, 'abc')
        .machine('d', 'ready', { removal: { leaveAskedAt: ago(LEAVE_LIMIT_MS) } })
        .leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'deleted while it joins: the learner is removed',
      given: living(3)
        .machine('d', 'down', silent(SILENCE_MS, 'd'))
        .members(also('d', 'd', true))
        .leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'etcd cannot spare it: it waits, and says by what numbers',
      given: living(3, 'ab').machine('c', 'down', silent(1, 'c')).members(also('c')).leaving('b', leaving),
      steps: ['CreateRequests control-planes'],
      refused: ['LeaveEtcd b QuorumAtRisk'],
    },
    {
      name: 'quorum lost: it waits',
      given: living(3, 'a')
        .machine('b', 'down', silent(1, 'b'))
        .machine('c', 'down', silent(SILENCE_MS, 'c'))
        .members(also('b'), also('c'))
        .leaving('c', leaving),
      steps: ['CreateRequests control-planes'],
      refused: ['LeaveEtcd c QuorumLost'],
    },
    {
      name: 'the last one of a living cluster stays',
      given: living(1).leaving('a', leaving),
      steps: ['CreateRequests control-planes'],
      refused: ['LeaveEtcd a LastVoter'],
    },
    {
      name: 'two at once: one after the other',
      given: living(3, 'abcde').leaving('d', leaving).leaving('e', leaving),
      steps: ['LeaveEtcd d'],
    },
    {
      name: 'of two the one that etcd can spare',
      given: living(3, 'ab')
        .machine('c', 'down', silent(SILENCE_MS, 'c'))
        .members(also('c'))
        .leaving('b', { ...leaving, deprovisionRequestedAt: ago(90_000) })
        .leaving('c', leaving),
      steps: ['CreateRequests control-planes', 'RemoveMember c'],
    },
    {
      name: 'its member is gone: that is recorded first',
      given: living(3).machine('d', 'waiting').leaving('d', leaving),
      steps: ['RecordLeft d'],
    },
    {
      name: 'then it is reset',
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
      name: 'unreachable at reset: the gate stays shut until the deadline',
      given: living(3)
        .machine('d', 'down', { removal: { leftAt: ago(RESET_DEADLINE_MS - 1) } })
        .leaving('d', leaving),
      steps: [],
    },
    {
      name: 'and whoever takes its place does not wait for that: two members can spare none',
      given: living(3, 'ab')
        .machine('c', 'down', { removal: { leftAt: ago(1000) } })
        .leaving('c', leaving)
        .machine('d', 'maintenance'),
      steps: ['ApplyConfig d'],
    },
    {
      name: 'but no kubelet becomes newer than its API server, which may come back',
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
      name: 'and opens then',
      given: living(3)
        .machine('d', 'down', { removal: { leftAt: ago(RESET_DEADLINE_MS) } })
        .leaving('d', leaving),
      steps: ['OpenGate d'],
    },
    {
      name: 'wiped: the provider has its turn',
      given: living(3)
        .machine('d', 'wiped', { removal: { leftAt: ago(1000) }, resetSentAt: ago(900) })
        .leaving('d', leaving),
      steps: ['OpenGate d'],
    },
    {
      name: 'the provider is offline: it is waited for',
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
      name: 'destroyed: its traces go, then its row',
      given: living(3)
        .machine('d', 'gone', { removal: { leftAt: ago(1000) } })
        .leaving('d', { ...leaving, gateOpenedAt: ago(800), phase: 'Deprovisioned' }),
      steps: ['RemoveTraces d', 'ForgetRequest d'],
    },
    {
      name: 'gone already: its member is removed by a peer, at once',
      given: living(3).machine('d', 'gone', silent(0, 'd')).members(also('d')).leaving('d', leaving),
      steps: ['RemoveMember d'],
    },
    {
      name: 'nobody tells the members: nothing is touched',
      given: living(3, '')
        .machine('a', 'down')
        .machine('b', 'down')
        .machine('c', 'down')
        .leaving('c', leaving),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'members disagree: nothing is touched',
      given: living(3, 'abcd')
        .seen('a', {
          etcd: { memberId: 'a', members: [also('a')], isLearner: false, alarms: [], leaderId: 'a' },
        })
        .leaving('d', leaving),
      steps: [],
    },
  ])('$name', check);
});

describe('size', () => {
  const named = { id: 'cps', name: 'control-planes', replicas: 1, sourceKind: 'machines' } as const;
  test.each<Row>([
    {
      name: 'smaller: whoever has a vote is counted, also when the answer to its config was lost',
      given: living(1, 'a')
        .machine('b', 'down', silent(1, 'b'))
        .members(also('b'))
        .machine('c', 'ready', { configAppliedAt: undefined }),
      steps: ['RequestDeprovision b'],
    },
    {
      name: 'larger: machines are asked for',
      given: living(3, 'a'),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'they are let in one at a time',
      given: living(3, 'a').machine('b', 'maintenance').machine('c', 'maintenance'),
      steps: ['ApplyConfig b'],
    },
    {
      name: 'not while another one joins',
      given: living(3, 'a')
        .machine('b', 'installing', { configAppliedAt: ago(30_000) })
        .machine('c', 'maintenance'),
      steps: [],
    },
    {
      name: 'the next when that one is a voter',
      given: living(3, 'ab').machine('c', 'maintenance'),
      steps: ['ApplyConfig c'],
    },
    {
      name: 'not while etcd has no quorum',
      given: living(3, 'a')
        .machine('b', 'down', silent(1, 'b'))
        .members(also('b'))
        .machine('c', 'maintenance'),
      steps: [],
      refused: ['ApplyConfig c QuorumLost'],
    },
    {
      name: 'not while etcd would refuse it: it would only keep the lost one from being replaced',
      given: living(5, 'ab')
        .machine('c', 'down', silent(1, 'c'))
        .members(also('c'))
        .machine('d', 'maintenance')
        .machine('e', 'maintenance'),
      steps: [],
      refused: ['ApplyConfig d VoterAway'],
    },
    {
      name: 'the lost one goes first',
      given: living(5, 'ab')
        .machine('c', 'gone', silent(1, 'c'))
        .members(also('c'))
        .machine('d', 'maintenance')
        .machine('e', 'maintenance'),
      steps: ['Remediate c'],
      refused: ['ApplyConfig d VoterAway'],
    },
    {
      name: 'smaller: the newest goes, one at a time',
      given: living(1, 'a')
        .machine('b', 'ready', {})
        .machine('c', 'ready', {})
        .requested('c', { createdAt: later(10) }),
      steps: ['RequestDeprovision c'],
    },
    {
      name: 'one out of the fullest failure domain before the newest',
      given: living(2, 'abc')
        .marked('a', { failureDomain: 'east' })
        .marked('b', { failureDomain: 'east' })
        .marked('c', { failureDomain: 'west' })
        .requested('c', { createdAt: later(10) }),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'an unhealthy one before a healthy one',
      given: living(2, 'ab').machine('c', 'down', silent(1, 'c')).members(also('c')),
      steps: ['RequestDeprovision c'],
    },
    {
      name: 'what has not joined costs nothing, and goes at once',
      given: living(1, 'a').machine('b', 'maintenance').request('c'),
      steps: ['RequestDeprovision c', 'RequestDeprovision b'],
    },
    {
      name: 'not the one on which etcd is being started',
      given: aCluster(1)
        .with({ bootstrapMachineId: 'b', bootstrapSentAt: ago(1) })
        .machine('a', 'waiting')
        .machine('b', 'waiting'),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'nor when all are of another shape',
      given: aCluster(1)
        .with({ bootstrapMachineId: 'a', bootstrapSentAt: ago(1) })
        .machine('a', 'waiting')
        .requested('a', { outdated: true })
        .machine('b', 'installing'),
      steps: [],
    },
    {
      name: 'nothing while one is on its way out',
      given: living(1, 'abc').leaving('c', { deprovisionRequestedAt: ago(1), neverClaimed: false }),
      steps: ['LeaveEtcd c'],
    },
    {
      name: 'another shape: one more is made first',
      given: living(3).requested('a', { outdated: true }),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'and the old one stays until that one is a voter',
      given: living(3).requested('a', { outdated: true }).machine('d', 'maintenance'),
      steps: ['ApplyConfig d'],
    },
    {
      name: 'then it goes',
      given: living(3, 'abcd').requested('a', { outdated: true }),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'a named machine that the template adds is let in like any other',
      given: living(1, '')
        .set({ ...named, replicas: 2, wantedMachineIds: ['a', 'b'] })
        .bare('a', 'ready')
        .bare('b', 'maintenance')
        .named('a', 'allocated')
        .named('b', 'allocated'),
      steps: ['ApplyConfig b'],
    },
    {
      name: 'one that it drops waits for those in its place',
      given: living(1, '')
        .set({ ...named, wantedMachineIds: ['b'] })
        .bare('a', 'ready')
        .bare('b', 'installing', { configAppliedAt: ago(30_000) })
        .named('b', 'allocated'),
      steps: [],
    },
    {
      name: 'and is marked when they are voters',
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
      name: 'and goes back to its owner when it is wiped',
      given: living(1, '')
        .set({ ...named, wantedMachineIds: ['b'] })
        .bare('a', 'wiped', { removal: { requestedAt: ago(1000), leftAt: ago(900) }, resetSentAt: ago(800) })
        .bare('b', 'ready')
        .named('b', 'allocated'),
      steps: ['RemoveTraces a', 'ReleaseMachine a'],
    },
  ])('$name', check);

  test('the leader hands its leadership over before it leaves', () => {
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
    { name: 'one missed look is nothing', given: dead(0), steps: [] },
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
      name: 'asked for: without waiting for the limit',
      given: living(3, 'ab')
        .machine('c', 'down', { ...silent(0, 'c'), replacementAsked: word })
        .members(also('c')),
      steps: ['Remediate c'],
    },
    {
      name: 'asked for: also of a healthy machine',
      given: living(3, 'ab').machine('c', 'ready', { history: healthy, replacementAsked: word }),
      steps: ['Remediate c'],
    },
    {
      name: 'asked for, and the machine is kept: answered at once',
      given: living(3, 'ab').machine('c', 'ready', { history: healthy, kept: word, replacementAsked: word }),
      steps: ['RefuseReplacement c'],
      refused: ['Remediate c Kept'],
    },
    {
      name: 'asked for while another one is down: the arithmetic says no',
      given: living(3, 'a')
        .machine('b', 'down', silent(0, 'b'))
        .machine('c', 'ready', { history: healthy, replacementAsked: word })
        .members(also('b')),
      steps: ['RefuseReplacement c'],
      refused: ['Remediate c QuorumAtRisk'],
    },
    {
      name: 'asked for of the only machine',
      given: living(1, '').machine('a', 'ready', { history: healthy, replacementAsked: word }),
      steps: ['RefuseReplacement a'],
      refused: ['Remediate a BackupRequired'],
    },
    {
      name: 'asked for while etcd is being started on it: waits for that',
      given: aCluster(1)
        .at(LATE)
        .with({ bootstrapMachineId: 'a', bootstrapSentAt: LATE })
        .machine('a', 'waiting', { replacementAsked: word }),
      steps: [],
      refused: ['Remediate a MembershipStarting'],
    },
    {
      name: 'asked for, and the members were not looked at just now: waits for a look',
      given: living(3, 'ab')
        .machine('c', 'ready', { history: healthy, replacementAsked: word, factsAt: LATE })
        .at(later(3_600_000 + 20_000)),
      steps: [],
      refused: ['Remediate c MembershipStale'],
    },
    {
      name: 'a named machine is its owner’s',
      given: living(3, 'ab')
        .bare('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c'))
        .members(also('c'))
        .request('d'),
      steps: [],
      refused: ['Remediate c NotOwned'],
    },
    {
      name: 'one that is silent to us alone may be the fault of the way there',
      given: dead(UNHEALTHY_LIMIT_MS).seen('c', { nodeReady: true }),
      steps: [],
      refused: ['Remediate c NodeStillReady'],
    },
    {
      name: 'unless somebody asks for it',
      given: dead(UNHEALTHY_LIMIT_MS).seen('c', { nodeReady: true }).marked('c', { replacementAsked: word }),
      steps: ['Remediate c'],
    },
    {
      name: 'too many at once look like something bigger',
      given: living(3, 'a')
        .machine('b', 'down', silent(UNHEALTHY_LIMIT_MS, 'b'))
        .machine('c', 'down', silent(UNHEALTHY_LIMIT_MS, 'c'))
        .members(also('b'), also('c')),
      steps: [],
      refused: ['Remediate b TooManyUnhealthy', 'Remediate c TooManyUnhealthy'],
    },
    {
      name: 'two of five: the one that is ill for longer, and it alone',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS, 'd'))
        .machine('e', 'down', silent(UNHEALTHY_LIMIT_MS + 1, 'e'))
        .members(also('d'), also('e')),
      steps: ['Remediate e'],
    },
    {
      name: 'one without a member before one with',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS + 1, 'd'))
        .members(also('d'))
        .machine('e', 'gone'),
      steps: ['Remediate e'],
    },
    {
      name: 'the replacement before it is not healthy yet',
      given: dead(UNHEALTHY_LIMIT_MS)
        .remediated({ hostname: 'x', replacementRequestId: 'request-d', startedAt: ago(60_000) })
        .request('d'),
      steps: ['RequestDeprovision d'],
    },
    {
      name: 'the machine in the place of another one is not healthy yet',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS, 'd'))
        .members(also('d'), { ...also('e'), isLearner: true })
        .machine('e', 'installing', { configAppliedAt: ago(60_000) })
        .remediated({ hostname: 'x', replacementRequestId: 'request-e', startedAt: ago(90_000) }),
      steps: [],
      refused: ['Remediate d RemediationInProgress'],
    },
    {
      name: 'a machine is leaving the control plane',
      given: living(4, 'abcd')
        .machine('e', 'down', silent(UNHEALTHY_LIMIT_MS, 'e'))
        .members(also('e'))
        .leaving('d', { neverClaimed: false, deprovisionRequestedAt: ago(1000) })
        .with({ membershipChange: { memberId: 'd', sentAt: ago(500) } }),
      steps: [],
      refused: ['Remediate e MachineBeingDeleted'],
    },
    {
      name: 'another machine joins right now: it is a learner already',
      given: living(5, 'abc')
        .machine('d', 'down', silent(UNHEALTHY_LIMIT_MS, 'd'))
        .members(also('d'), { ...also('e'), isLearner: true })
        .machine('e', 'installing', { configAppliedAt: ago(60_000) }),
      steps: [],
      refused: ['Remediate d MachineJoining'],
    },
    {
      name: 'another machine has its config, and etcd lets it in only without the lost one',
      given: living(5, 'ab')
        .machine('c', 'gone', silent(1, 'c'))
        .members(also('c'))
        .machine('d', 'installing', { configAppliedAt: ago(60_000) })
        .machine('e', 'maintenance'),
      steps: ['Remediate c'],
    },
    {
      name: 'a replacement that fails too: not before the pause is over',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(RETRY_PERIOD_MS - 1),
      }),
      steps: [],
      refused: ['Remediate c RetryTooSoon'],
    },
    {
      name: 'but after it',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(RETRY_PERIOD_MS),
      }),
      steps: ['Remediate c'],
    },
    {
      name: 'not more than so many in a row',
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
      name: 'unless the last one lived long enough',
      given: dead(UNHEALTHY_LIMIT_MS).remediated({
        hostname: 'x',
        replacementRequestId: 'request-c',
        startedAt: ago(MIN_HEALTHY_MS),
        attempt: 4,
      }),
      steps: ['Remediate c'],
    },
    {
      name: 'a control plane of one waits for people',
      given: living(1, '').machine('a', 'down', silent(UNHEALTHY_LIMIT_MS, 'a')),
      steps: [],
      refused: ['Remediate a BackupRequired'],
    },
    {
      name: 'of two, none can be spared',
      given: living(2, 'a').machine('b', 'down', silent(UNHEALTHY_LIMIT_MS, 'b')).members(also('b')),
      steps: [],
      refused: ['Remediate b QuorumLost'],
    },
    {
      name: 'a machine that never became a node has longer',
      given: living(3, 'ab').machine('c', 'installing', { configAppliedAt: ago(STARTUP_LIMIT_MS - 1) }),
      steps: [],
    },
    {
      name: 'but not for ever',
      given: living(3, 'ab').machine('c', 'installing', { configAppliedAt: ago(STARTUP_LIMIT_MS) }),
      steps: ['Remediate c'],
    },
    {
      name: 'one that refuses its config is not replaced: the next would refuse it too',
      given: living(3, 'ab').machine('c', 'maintenance', {
        firstSeenAt: T0,
        configRejection: { hash: 'hash', message: 'no', at: ago(1000) },
      }),
      steps: [],
      refused: [],
    },
    {
      name: 'it is over when the machine in its place is healthy',
      given: living(3).remediated({ hostname: 'x', replacementRequestId: 'request-c' }),
      steps: ['EndRemediation x'],
    },
    {
      name: 'or failed when that one had to be replaced too',
      given: living(3)
        .remediated({ hostname: 'x', replacementRequestId: 'request-y' })
        .remediated({ hostname: 'y', replacementRequestId: 'request-z' })
        .request('z', { id: 'request-z' })
        .leaving('z'),
      steps: ['ForgetRequest z', 'EndRemediation x', 'EndRemediation y'],
    },
    {
      name: 'a worker is replaced too, while its control plane serves',
      given: living(3)
        .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 3 })
        .machine('w1', 'ready', { setId: 'w' })
        .machine('w2', 'ready', { setId: 'w' })
        .machine('w3', 'gone', { setId: 'w', history: healthy }),
      steps: ['Remediate w3'],
    },
    {
      name: 'but not while that is away',
      given: living(1)
        .seen('a', { kubernetesReady: false })
        .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
        .machine('w1', 'gone', { setId: 'w', history: healthy }),
      steps: [],
      refused: ['Remediate w1 ControlPlaneAway'],
    },
  ])('$name', check);

  test('a dead machine and a departure that waits for it do not wait for each other', () => {
    const given = dead(UNHEALTHY_LIMIT_MS).leaving('b', {
      deprovisionRequestedAt: ago(1),
      neverClaimed: false,
    });
    expect(stepsOf(given)).toEqual(['CreateRequests control-planes', 'Remediate c']);
  });

  test('a refusal shows its arithmetic', () => {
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
