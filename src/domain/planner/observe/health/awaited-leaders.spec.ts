import { aCluster, later, T0 } from '../../../../../test/support/a-cluster';
import type { ClusterView } from '../../model/cluster-snapshot';
import { planCluster } from '../../plan-cluster';
import { LEADER_LIMIT_MS } from './awaited-leaders';

test.each<[string, string[], Partial<ClusterView>, string]>([
  ['a new cluster whose leases are held', [], {}, 'Ready'],
  ['a new cluster whose scheduler has no leader', ['kube-scheduler'], {}, 'Provisioning'],
  ['a cluster that was Ready before', ['kube-scheduler'], { wasReady: true }, 'Ready'],
  [
    'a new cluster whose lease never appears',
    ['kube-scheduler'],
    { availableSince: later(-LEADER_LIMIT_MS) },
    'Ready',
  ],
])('%s (%j, %j) is %s', (_, leaderless, cluster, state) => {
  const given = aCluster(1)
    .with({ bootstrappedAt: T0, availableSince: T0, ...cluster })
    .machine('a', 'ready')
    .seen('a', { leaderless });
  expect(planCluster(given.build()).state).toBe(state);
});
