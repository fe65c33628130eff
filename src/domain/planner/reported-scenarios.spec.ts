/** Tests the planner against failures reported for other control-plane managers. Cases with their own spec are omitted. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../test/support/a-cluster';
import type { EtcdMemberFact } from '../machines/machine-facts';
import { STARTUP_LIMIT_MS } from '../machines/startup-progress';
import { UNHEALTHY_LIMIT_MS } from './observe/health/unhealthy-machines';
import { planCluster } from './plan-cluster';
import { STRAY_AFTER_MS, JOINING_LIMIT_MS } from './membership/plan-membership-repair';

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
    name: 'with two of five dead, the second is replaced before the first replacement joins (cluster-api 10125)',
    given: living(5, 'abc')
      .machine('e', 'down', ill)
      .members(also('e'))
      .machine('f', 'maintenance')
      .remediated({ hostname: 'd', replacementRequestId: 'request-f', startedAt: ago(60_000) }),
    steps: ['Remediate e'],
  },
  {
    name: 'a first machine that fails before bootstrap is replaced (cluster-api 7496)',
    given: aCluster(1)
      .at(NOW)
      .machine('a', 'installing', { configAppliedAt: ago(STARTUP_LIMIT_MS) }),
    steps: ['Remediate a'],
  },
  {
    name: 'a replacement that cannot be provisioned leaves the other machines alone (cluster-api 4124)',
    given: living(3, 'ab')
      .request('c', { phase: 'Failed', givenUp: true, neverClaimed: false })
      .remediated({ hostname: 'x', replacementRequestId: 'request-c', startedAt: ago(60_000) }),
    steps: [],
  },
  {
    name: 'a machine whose etcd has stopped is repaired (control-plane-provider-talos 262)',
    given: living(3, 'ab').machine('c', 'waiting', ill).members(also('c')),
    steps: ['RepairMachine c'],
  },
  {
    name: 'a machine whose etcd has stopped and whose member is gone is repaired (cluster-api 4365)',
    given: living(3, 'ab').machine('c', 'waiting', ill),
    steps: ['RepairMachine c'],
  },
  {
    name: 'deleting the cluster during a machine removal makes no more etcd calls (cluster-api-k3s 125)',
    given: living(1, 'ab')
      .leaving('b', leaving)
      .marked('b', { removal: { leaveAskedAt: ago(1000) } })
      .with({ deleteRequestedAt: NOW, teardownStartedAt: NOW }),
    steps: ['ResetMachine a', 'ResetMachine b', 'RequestDeprovision a'],
  },
  {
    name: 'an outdated member list never causes a removal (omni 750)',
    given: living(3, 'abc')
      .members(also('x'))
      .with({ strays: [{ memberId: 'x', since: T0 }] })
      .marked('a', { factsAt: ago(10_000) }),
    steps: [],
  },
  {
    name: 'a worker is not replaced because of a control-plane outage (cluster-api 3026)',
    given: withWorkers(living(1, 'a'), ago(UNHEALTHY_LIMIT_MS - 1)),
    steps: [],
  },
  {
    name: 'a worker is repaired if it stays unhealthy under an available control plane',
    given: withWorkers(living(1, 'a'), ago(UNHEALTHY_LIMIT_MS)),
    steps: ['RepairMachine w3'],
  },
  {
    name: 'a worker is not replaced while no API server answers',
    given: withWorkers(living(1, 'a').seen('a', { kubernetesReady: false }), T0),
    steps: [],
  },
  {
    name: 'the unstarted learner of a failed machine is removed first (cluster-api 13667)',
    given: living(3, 'ab')
      .machine('c', 'waiting', { configAppliedAt: ago(STARTUP_LIMIT_MS) })
      .members({ id: 'x', hostname: '', isLearner: true })
      .with({ strays: [{ memberId: 'x', since: ago(JOINING_LIMIT_MS) }] }),
    steps: ['RemoveMember x'],
  },
  {
    name: 'the unstarted learner of a replaced machine is removed, so that the next can join (cluster-api 13221)',
    given: living(3, 'ab')
      .members({ id: 'x', hostname: '', isLearner: true })
      .with({ strays: [{ memberId: 'x', since: ago(STRAY_AFTER_MS) }] })
      .machine('d', 'maintenance'),
    steps: ['RemoveMember x'],
  },
  {
    name: 'scaling from five to three removes a dead machine first (omni 238)',
    given: living(3, 'abc').machine('d', 'down', ill).machine('e', 'down', ill).members(also('d'), also('e')),
    steps: ['RequestDeprovision d'],
  },
  {
    name: 'an outdated machine stays until its replacement is a voter (k0smotron 1481)',
    given: living(3, 'abc')
      .requested('a', { outdated: true })
      .machine('d', 'member', { configAppliedAt: ago(60_000) })
      .seen('d', { etcd: undefined })
      .members({ id: 'd', hostname: 'd', isLearner: true }),
    steps: [],
  },
  {
    name: 'a peer removes the member of a departing machine whose etcd keeps restarting (omni 1995)',
    given: living(3, 'ab').machine('c', 'waiting', ill).members(also('c')).leaving('c', leaving),
    steps: ['CreateRequests control-planes', 'RemoveMember c'],
  },
  {
    name: 'members whose names differ from the hostnames are not treated as unknown (control-plane-provider-talos 260)',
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
    name: 'two machines that swapped addresses are not mistaken for each other (omni 888)',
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
    name: 'a failed worker upgrade does not touch the control plane (omni 2373)',
    given: failedWorker(),
    steps: [],
  },
  {
    name: 'the failed worker is upgraded again after a retry',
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
