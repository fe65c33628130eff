import { aCluster, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { also } from '../../../../test/support/a-running-control-plane';
import { planCluster } from '../plan-cluster';

const etcd = { memberId: 'a', members: [], leaderId: 'a', isLearner: false, alarms: [] };

/** A new control plane in which `a` leads etcd, and `b` is a learner with the member name `name`. */
const joining = (name = 'b'): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0 })
    .machine('a', 'ready')
    .machine('b', 'waiting')
    .machine('c', 'waiting')
    .members(also('learner', name, true))
    .seen('a', { etcd: { ...etcd, clientPort: 2379 } })
    .seen('b', { services: { etcd: { state: 'Running', healthy: 'unknown' } } });

test.each<[string, SnapshotBuilder, boolean]>([
  ['that runs in a new managed cluster is promoted', joining(), true],
  ['that has not reached the leader is left alone', joining(''), false],
  [
    'whose machine is unreachable is left alone',
    joining().marked('b', { facts: { contact: 'unreachable' } }),
    false,
  ],
  ['whose machine is being removed is left alone', joining().leaving('b'), false],
  ['of a cluster in service is left to Talos', joining().with({ wasReady: true }), false],
  ["on a tenant's own machine is left to Talos", joining().with({ managed: false }), false],
  ['is left to Talos if the leader has no TLS port', joining().seen('a', { etcd }), false],
])('a learner %s', (_, given, isPromoted) => {
  const steps = planCluster(given.build()).steps.filter(({ type }) => type === 'PromoteLearner');
  expect(steps).toMatchObject(isPromoted ? [{ target: 'b', viaMachineId: 'a', memberId: 'learner' }] : []);
});
