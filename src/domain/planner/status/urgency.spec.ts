import { A_SPEC, aCluster, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { CHECKED, down, pool, stored } from '../../../../test/support/a-pool';
import { ago, failing, healthy, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import { planCluster } from '../plan-cluster';

const TARGET = '1.13.10';
const upgrading = (given: SnapshotBuilder): SnapshotBuilder =>
  given.with({ spec: { ...A_SPEC, talosVersion: TARGET }, unprotectedUpgrade: true });
const rebooting = (given: SnapshotBuilder, name: string): SnapshotBuilder =>
  upgrading(given).marked(name, {
    facts: { contact: 'unreachable' },
    upgrade: { kind: 'upgrade', target: TARGET, sentAt: ago(10_000), bootId: 'earlier' },
  });
const waiting = (isHeld: boolean): SnapshotBuilder =>
  upgrading(pool(2))
    .with({ spec: { ...CHECKED, talosVersion: TARGET } })
    .leaving('z', stored('Waiting', { isHeld }));

test.each<[string, string, SnapshotBuilder]>([
  ['a new cluster', 'bulk', aCluster(3)],
  ['a new cluster whose etcd has started', 'bulk-with-checks', aCluster(3).with({ bootstrappedAt: T0 })],
  ['a deletion', 'bulk', living(3).with({ deleteRequestedAt: LATE })],
  ['an idle cluster', 'urgent', living(3)],
  ['a cluster with a member down', 'urgent', failing('c', 'down')],
  ['an upgrade that is about to begin', 'bulk-with-checks', upgrading(living(3))],
  ['an upgrade that has taken a member down', 'urgent', rebooting(living(3), 'c')],
  ['an upgrade that has taken a worker down', 'bulk-with-checks', rebooting(pool(3), 'x')],
  ['that upgrade beside a dead worker', 'urgent', down(rebooting(pool(3), 'x'), 'y')],
  [
    'that upgrade beside a requested repair',
    'urgent',
    rebooting(pool(3), 'x').marked('y', { replacementAsked: word }),
  ],
  ['an upgrade beside a pool that grows', 'urgent', upgrading(pool(4))],
  ['an upgrade beside a worker whose hold is not recorded yet', 'urgent', waiting(false)],
  ['an upgrade beside a worker whose hold is recorded', 'bulk-with-checks', waiting(true)],
  ['an upgrade with two voters', 'urgent', upgrading(living(1, 'ab'))],
])('the work of %s is %s', (_, urgency, given) => {
  expect(planCluster(given.build()).urgency).toBe(urgency);
});

test.each<[string, boolean, SnapshotBuilder]>([
  ['an upgrade that is about to begin', true, upgrading(living(3))],
  [
    'an upgrade beside a pod that one probe found unready',
    false,
    upgrading(living(3)).marked('a', {
      history: { ...healthy, memberId: 'a', outages: { pods: { since: LATE, probes: 1 } } },
    }),
  ],
  ['an upgrade that has taken a worker down', false, rebooting(pool(3), 'x')],
  ['an upgrade beside a pool that grows', false, upgrading(pool(4))],
  ['a new cluster whose etcd has started', false, aCluster(3).with({ bootstrappedAt: T0 })],
])('cheap probes are enough while %s is queued: %s', (_, isWatched, given) => {
  expect(planCluster(given.build()).watchedForMs !== undefined).toBe(isWatched);
});
