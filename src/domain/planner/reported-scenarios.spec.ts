/** Tests the planner against failures reported for other control-plane managers. Cases with their own spec are omitted. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../test/support/a-cluster';
import type { EtcdMemberFact } from '../machine/machine-facts';
import { STARTUP_LIMIT_MS, UNHEALTHY_LIMIT_MS } from './remediation/unhealthy-machines';
import { planCluster } from './plan-cluster';
import { STRAY_AFTER_MS, UNSTARTED_AFTER_MS } from './membership/plan-membership-repair';

const NOW = later(3_600_000);
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const ill = { history: { healthyAt: T0, unhealthySince: ago(UNHEALTHY_LIMIT_MS) } };
const also = (id: string): EtcdMemberFact => ({ id, hostname: id, isLearner: false });
const leaving = { neverClaimed: false, deprovisionRequestedAt: ago(60_000) };

function living(replicas: number, names: string): SnapshotBuilder {
  const given = aCluster(replicas).at(NOW).with({ bootstrappedAt: T0, wasReady: true });
  names
    .split('')
    .forEach((name) => given.machine(name, 'ready', { history: { healthyAt: T0, memberId: name } }));
  return given;
}
const withWorkers = (given: SnapshotBuilder, availableSince: Date): SnapshotBuilder =>
  given
    .with({ availableSince })
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 3 })
    .machine('w1', 'ready', { setId: 'w' })
    .machine('w2', 'ready', { setId: 'w' })
    .machine('w3', 'ready', { setId: 'w', ...ill })
    .seen('w3', { nodeReady: false });

function failedWorker(): SnapshotBuilder {
  const sent = { kind: 'upgrade', target: '1.13.9', sentAt: ago(60_000), bootId: 'before' } as const;
  return living(1, 'a')
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w1', 'ready', { setId: 'w', upgrade: { ...sent, failure: 'RolledBack' } })
    .seen('w1', { talosVersion: '1.12.11' });
}

test.each<{ name: string; given: SnapshotBuilder; steps: string[] }>([
  {
    name: 'two of five are dead: the second goes before the replacement of the first has joined, which etcd refuses until then (cluster-api 10125)',
    given: living(5, 'abc')
      .machine('e', 'down', ill)
      .members(also('e'))
      .machine('f', 'maintenance')
      .remediated({ hostname: 'd', replacementRequestId: 'request-f', startedAt: ago(60_000) }),
    steps: ['Remediate e'],
  },
  {
    name: 'the first machine breaks before there is an etcd: it is recreated (cluster-api 7496)',
    given: aCluster(1)
      .at(NOW)
      .machine('a', 'installing', { configAppliedAt: ago(STARTUP_LIMIT_MS) }),
    steps: ['Remediate a'],
  },
  {
    name: 'there is no room for a replacement: the others are left alone (cluster-api 4124)',
    given: living(3, 'ab')
      .request('c', { phase: 'Failed', givenUp: true, neverClaimed: false })
      .remediated({ hostname: 'x', replacementRequestId: 'request-c', startedAt: ago(60_000) }),
    steps: [],
  },
  {
    name: 'etcd has stopped on one machine, and nobody marked it (control-plane-provider-talos 262)',
    given: living(3, 'ab').machine('c', 'waiting', ill).members(also('c')),
    steps: ['RepairMachine c'],
  },
  {
    name: 'the same, and its member is gone from the list (cluster-api 4365)',
    given: living(3, 'ab').machine('c', 'waiting', ill),
    steps: ['RepairMachine c'],
  },
  {
    name: 'the cluster is deleted while a machine leaves it: etcd is asked for nothing any more (cluster-api-k3s 125)',
    given: living(1, 'ab')
      .leaving('b', leaving)
      .marked('b', { removal: { leaveAskedAt: ago(1000) } })
      .with({ deleteRequestedAt: NOW, teardownStartedAt: NOW }),
    steps: ['ResetMachine a', 'ResetMachine b', 'RequestDeprovision a'],
  },
  {
    name: 'an old list of members is no reason to remove one (omni 750)',
    given: living(3, 'abc')
      .members(also('x'))
      .with({ strays: [{ memberId: 'x', since: T0 }] })
      .marked('a', { factsAt: ago(10_000) }),
    steps: [],
  },
  {
    name: 'a worker is not replaced for what its control plane did to it (cluster-api 3026)',
    given: withWorkers(living(1, 'a'), ago(UNHEALTHY_LIMIT_MS - 1)),
    steps: [],
  },
  {
    name: 'but when it stays ill under one that serves',
    given: withWorkers(living(1, 'a'), ago(UNHEALTHY_LIMIT_MS)),
    steps: ['RepairMachine w3'],
  },
  {
    name: 'nor while no API server answers',
    given: withWorkers(living(1, 'a').seen('a', { kubernetesReady: false }), T0),
    steps: [],
  },
  {
    name: 'a machine never got further than to be a learner without a name: that goes first (cluster-api 13667)',
    given: living(3, 'ab')
      .machine('c', 'waiting', { configAppliedAt: ago(STARTUP_LIMIT_MS) })
      .members({ id: 'x', hostname: '', isLearner: true })
      .with({ strays: [{ memberId: 'x', since: ago(UNSTARTED_AFTER_MS) }] }),
    steps: ['RemoveMember x'],
  },
  {
    name: 'the same when it was given up: the next one could not join beside it (cluster-api 13221)',
    given: living(3, 'ab')
      .members({ id: 'x', hostname: '', isLearner: true })
      .with({ strays: [{ memberId: 'x', since: ago(STRAY_AFTER_MS) }] })
      .machine('d', 'maintenance'),
    steps: ['RemoveMember x'],
  },
  {
    name: 'two of five are dead when three are wanted: the dead ones go (omni 238)',
    given: living(3, 'abc').machine('d', 'down', ill).machine('e', 'down', ill).members(also('d'), also('e')),
    steps: ['RequestDeprovision d'],
  },
  {
    name: 'a machine of another shape stays until the one in its place votes (k0smotron 1481)',
    given: living(3, 'abc')
      .requested('a', { outdated: true })
      .machine('d', 'member', { configAppliedAt: ago(60_000) })
      .seen('d', { etcd: undefined })
      .members({ id: 'd', hostname: 'd', isLearner: true }),
    steps: [],
  },
  {
    name: 'etcd restarts over and over on a machine that is given up: a peer removes its member (omni 1995)',
    given: living(3, 'ab').machine('c', 'waiting', ill).members(also('c')).leaving('c', leaving),
    steps: ['CreateRequests control-planes', 'RemoveMember c'],
  },
  {
    name: 'etcd calls its members by other names than we do: none is treated as unknown (control-plane-provider-talos 260)',
    given: ['a', 'b', 'c'].reduce(
      (all, id) =>
        all.seen(id, {
          etcd: {
            memberId: id,
            members: ['a', 'b', 'c'].map((one) => ({ id: one, hostname: `ip-${one}`, isLearner: false })),
            leaderId: 'a',
            isLearner: false,
            alarms: [],
          },
        }),
      living(3, 'abc'),
    ),
    steps: [],
  },
  {
    name: 'two machines have changed their addresses: neither is touched in the place of the other (omni 888)',
    given: ['b', 'c'].reduce(
      (all, id) =>
        all
          .seen(id, { contact: 'unreachable', answeredBy: 'other', ready: false, etcd: undefined })
          .marked(id, { ...ill, requestId: `request-${id}` }),
      living(3, 'abc').members(also('b'), also('c')).leaving('b', leaving),
    ),
    steps: ['CreateRequests control-planes'],
  },
  {
    name: 'an upgrade fails on a worker: the control plane stays where it is (omni 2373)',
    given: failedWorker(),
    steps: [],
  },
  {
    name: 'and goes on there when somebody asks for it',
    given: failedWorker().with({ upgradeRetriedAt: NOW }),
    steps: ['UpgradeTalos w1'],
  },
  {
    name: 'machines that may recover do not keep the dead one from being replaced (machine-api-operator 792)',
    given: withWorkers(living(1, 'a'), T0)
      .marked('w1', { history: { healthyAt: T0, unhealthySince: ago(1000) } })
      .seen('w1', { nodeReady: false }),
    steps: ['RepairMachine w3'],
  },
])('$name', ({ given, steps }) => {
  expect(planCluster(given.build()).steps.map((s) => `${s.type} ${s.target}`)).toEqual(steps);
});

test('a machine that never starts etcd does not block its replacement', () => {
  const given = aCluster(1)
    .at(NOW)
    .with({ bootstrapMachineId: 'a', bootstrapSentAt: ago(60_000) })
    .machine('a', 'waiting', { configAppliedAt: ago(STARTUP_LIMIT_MS) });
  expect(planCluster(given.build()).steps.map(({ type }) => type)).toEqual(['Remediate']);
});
