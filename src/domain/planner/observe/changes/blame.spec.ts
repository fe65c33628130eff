import { A_SPEC, SnapshotBuilder, T0 } from '../../../../../test/support/a-cluster';
import type { ClusterView } from '../../model/cluster-snapshot';
import type { FailedRelease } from '../../model/failed-changes';
import { blameOf, findCause, type Evidence, type FaultKind } from './blame';

const KINDS: readonly FaultKind[] = ['talos', 'kubernetes', 'config', 'outage', 'machine'];
const CHANGES = ['talos', 'kubernetes', 'config'];
const CONFIRMED = { since: T0, probes: 3, confirmed: true } as const;
const LEASE_WEBHOOK = { blockingWebhooks: [{ configuration: 'policy', blocks: ['leases'] }] } as const;

const cluster = (values: Partial<ClusterView> = {}): SnapshotBuilder =>
  new SnapshotBuilder(1)
    .with(values)
    .set({ id: 'pool', name: 'pool', replicas: 1, role: 'worker', sourceKind: 'class' })
    .machine('a', 'ready')
    .machine('w', 'ready', { setId: 'pool' });

const restoredBy = (by: string): SnapshotBuilder =>
  cluster({
    restore: { by, at: T0, reason: '', backupId: 'b', clusterId: 'c', takenAt: T0, formerNodes: [] },
  });

const failedBefore = (talosVersion: string): SnapshotBuilder =>
  cluster({ failedChanges: { release: { cause: 'tenant', talosVersion } as FailedRelease } });

/** The kinds of fault on the named machines for which the change is not blamed, and their causes. */
function excused(given: SnapshotBuilder, names = ['a'], symptom?: Evidence['symptom']): [string[], string[]] {
  const snapshot = given.build();
  const failed = snapshot.machines.filter(({ id }) => names.includes(id));
  const found = KINDS.map((kind) => ({ kind, ...findCause(snapshot, { kind, failed, symptom }) })).filter(
    ({ blame }) => blame !== 'change',
  );
  return [found.map(({ kind }) => kind), [...new Set(found.map(({ cause, blame }) => `${cause}: ${blame}`))]];
}

test.each<[string, SnapshotBuilder]>([
  ['a healthy managed cluster', cluster()],
  ['a cluster that Quorate is rebuilding', restoredBy('platform')],
  ["a cluster with its tenant's failure of another release", failedBefore('1.0.0')],
  ['a cluster with a webhook on leases that are renewed', cluster().seen('a', LEASE_WEBHOOK)],
  [
    'a member that lacks its Node and its API server',
    cluster().marked('a', { history: { outages: { node: CONFIRMED, machine: CONFIRMED } } }),
  ],
  [
    'a member that has only just lost its Node',
    cluster().marked('a', { history: { outages: { node: { since: T0, probes: 1 } } } }),
  ],
  ['a worker without a Node', cluster().marked('w', { history: { outages: { node: CONFIRMED } } })],
])('the change is blamed for every fault of %s', (_, given) => {
  expect(excused(given)).toEqual([[], []]);
});

test.each<[string, SnapshotBuilder, readonly string[]]>([
  ['OwnChange: tenant', restoredBy('ann'), [...CHANGES, 'outage']],
  ['SelfHosted: either', cluster({ managed: false }), KINDS],
  ['Overloaded: either', cluster().marked('a', { history: { overloadedAt: T0 } }), [...CHANGES, 'outage']],
  ['NodeBlocked: either', cluster().marked('a', { history: { outages: { node: CONFIRMED } } }), KINDS],
  ['RecordedOnMachine: either', failedBefore(A_SPEC.talosVersion), ['talos']],
  ['UnverifiedPatches: either', cluster().marked('a', { newPatches: 'needed' }), ['machine']],
  [
    'StoppedByKill: either',
    cluster()
      .seen('a', LEASE_WEBHOOK)
      .marked('a', { history: { konnectivityKilledAt: T0 } }),
    ['talos', 'kubernetes'],
  ],
])('the cause %s explains only its kinds of fault', (cause, given, kinds) => {
  expect(excused(given)).toEqual([kinds, [cause]]);
});

test("a failure on a worker is the tenant's, unless a managed machine has failed too", () => {
  expect([excused(cluster(), ['w']), excused(cluster(), ['a', 'w'])]).toEqual([
    [CHANGES, ['TenantMachine: tenant']],
    [[], []],
  ]);
});

test("any fault is the tenant's once it has changed the spec", () => {
  expect([false, true].map((hasChanged) => blameOf({ blame: 'change' }, hasChanged))).toEqual([
    'change',
    'tenant',
  ]);
});
