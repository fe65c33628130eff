import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { Drain } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { DRAIN_RETRY_MS, DRAIN_LIMIT_MS, NO_API_LIMIT_MS } from './plan-drain';

const NOW = later(3_600_000);
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const registered = { nodeReady: true };
const leaving = { neverClaimed: false, deprovisionRequestedAt: ago(1000) };
const reboot = {
  desiredConfigHash: 'new',
  configRejection: { hash: 'new', message: '', at: ago(1000), needsReboot: true },
} as const;
const begun = (ms: number, over: Partial<Drain> = {}): { drain: Drain } => ({
  drain: { startedAt: ago(ms), triedAt: ago(ms), left: ['shop/db-0'], ...over },
});
const done = begun(1000, { left: [], endedAt: NOW });

/** A control plane with machines `a`, `b` and so on, and one worker `w` that has a Node. */
function living(names: string): SnapshotBuilder {
  const given = aCluster(Math.min(3, names.length)).at(NOW).with({ bootstrappedAt: T0, wasReady: true });
  names.split('').forEach((name) => given.machine(name, 'ready').seen(name, registered));
  return given
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w', 'ready', { setId: 'w' })
    .seen('w', registered);
}

const OLD = { talosVersion: '1.12.11' };
const rolledBack = { kind: 'upgrade', sentAt: T0, bootId: 'x', failure: 'RolledBack' } as const;

test.each<{ name: string; given: SnapshotBuilder; steps: string[] }>([
  {
    name: 'a worker is drained before its upgrade',
    given: living('a').seen('w', { ...registered, ...OLD }),
    steps: ['DrainNode w'],
  },
  {
    name: 'and stays so until it goes',
    given: living('a')
      .marked('w', done)
      .seen('w', { ...registered, ...OLD }),
    steps: ['UpgradeTalos w'],
  },
  {
    name: 'when the run halts its pods come back',
    given: living('a')
      .marked('w', { ...done, upgrade: { ...rolledBack, target: A_SPEC.talosVersion } })
      .seen('w', { ...registered, ...OLD }),
    steps: ['UncordonNode w'],
  },
  {
    name: 'a control-plane machine that leaves is drained while etcd still counts on it',
    given: living('abcd').leaving('d', leaving),
    steps: ['DrainNode d'],
  },
  {
    name: 'and leaves etcd then',
    given: living('abcd').marked('d', done).leaving('d', leaving),
    steps: ['LeaveEtcd d'],
  },
  {
    name: 'pods that may not go yet are asked again',
    given: living('abcd').marked('d', begun(DRAIN_RETRY_MS)).leaving('d', leaving),
    steps: ['DrainNode d'],
  },
  {
    name: 'after a moment',
    given: living('abcd')
      .marked('d', begun(DRAIN_RETRY_MS - 1))
      .leaving('d', leaving),
    steps: [],
  },
  {
    name: 'and not for ever',
    given: living('abcd').marked('d', begun(DRAIN_LIMIT_MS)).leaving('d', leaving),
    steps: ['GiveUpDrain d'],
  },
  {
    name: 'a worker is drained before it is wiped',
    given: living('a')
      .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 0 })
      .leaving('w', leaving),
    steps: ['DrainNode w'],
  },
  {
    name: 'a machine without a Node has nothing to move',
    given: living('abcd').seen('d', { nodeReady: undefined }).leaving('d', leaving),
    steps: ['LeaveEtcd d'],
  },
  {
    name: 'the pods of a dead kubelet cannot move',
    given: living('abcd').seen('d', { nodeReady: false }).leaving('d', leaving),
    steps: ['LeaveEtcd d'],
  },
  {
    name: 'an API server that is away is waited for',
    given: living('a')
      .seen('a', { kubernetesReady: false })
      .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 0 })
      .leaving('w', leaving),
    steps: [],
  },
  {
    name: 'for a minute: an end needs no cluster that works',
    given: living('a')
      .seen('a', { kubernetesReady: false })
      .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 0 })
      .leaving('w', { ...leaving, deprovisionRequestedAt: ago(NO_API_LIMIT_MS) }),
    steps: ['ResetMachine w'],
  },
  {
    name: 'a whole cluster is taken apart without a drain',
    given: living('a').with({ deleteRequestedAt: NOW, teardownStartedAt: NOW }).leaving('a').leaving('w'),
    steps: ['ResetMachine w'],
  },
  {
    name: 'a machine is drained before rebooting to apply the config',
    given: living('abc').marked('b', reboot),
    steps: ['DrainNode b'],
  },
  {
    name: 'and reboots then',
    given: living('abc').marked('b', { ...reboot, ...done }),
    steps: ['RebootIntoConfig b'],
  },
  {
    name: 'one that is drained goes before one that is not',
    given: living('abc')
      .marked('b', reboot)
      .marked('c', { ...reboot, ...done }),
    steps: ['RebootIntoConfig c'],
  },
  {
    name: 'the only control-plane machine reboots with what it runs',
    given: living('a').with({ unprotectedUpgrade: true }).marked('a', reboot),
    steps: ['RebootIntoConfig a'],
  },
  {
    name: 'a machine that is back takes pods again',
    given: living('abc').marked('b', done),
    steps: ['UncordonNode b'],
  },
  {
    name: 'so does one whose reboot somebody holds',
    given: living('abc')
      .marked('b', { ...reboot, ...done })
      .with({
        upgradeHold: {
          kind: 'paused',
          by: 'ann',
          at: NOW,
          reason: '',
          talosVersion: '',
          kubernetesVersion: '',
        },
      }),
    steps: ['UncordonNode b'],
  },
])('$name', ({ given, steps }) => {
  expect(planCluster(given.build()).steps.map((s) => `${s.type} ${s.target}`)).toEqual(steps);
});

test('who waits for pods names them', () => {
  const pods = ['a/1', 'a/2', 'a/3', 'a/4'];
  const given = living('abcd')
    .marked('d', begun(1, { left: pods }))
    .leaving('d', leaving);
  expect(planCluster(given.build()).explain.waiting).toContainEqual({
    on: 'd',
    message: 'waiting to evict a/1, a/2, a/3 and 1 more',
  });
});
