import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { compareWithRecords } from './platform-recovery';
import { planCluster } from '../plan-cluster';

const recovery = { at: later(-1000), backupAt: later(-60_000) };
const three = (): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true, recovery })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready');
const unknownMember = { id: 'd', hostname: 'd', isLearner: false };

test.each<[string, SnapshotBuilder, string[]]>([
  ['unchanged machines match the restored records', three(), []],
  [
    'a machine replaced after the backup is reported',
    three().marked('c', { gone: true, facts: undefined }).members(unknownMember),
    ['the provider has no machine c', 'etcd member d has no known machine'],
  ],
  [
    'an unreachable machine is reported',
    three().seen('c', { contact: 'unreachable', etcd: undefined }),
    ['c does not respond as a machine of this cluster (unreachable)', 'c is not an etcd member'],
  ],
  [
    'a machine not probed since the restore is reported',
    three().marked('a', { factsAt: later(-2000) }),
    ['a has not been probed since the restore'],
  ],
  [
    'a Talos upgrade after the backup is reported',
    three().seen('a', { talosVersion: '1.14.0' }),
    ['a runs Talos 1.14.0, but the template specifies 1.13.9'],
  ],
  [
    'a Kubernetes upgrade after the backup is reported',
    three().seen('b', { kubernetesVersions: { kubelet: '1.37.0' } }),
    ['b runs kubelet 1.37.0, but the template specifies 1.36.3'],
  ],
  [
    'a machine removal in progress at backup time is reported',
    three().leaving('c'),
    ['c was being removed at backup time', 'etcd member c has no known machine'],
  ],
  [
    'a cluster deletion in progress at backup time is reported',
    three().with({ deleteRequestedAt: T0 }),
    ['being deleted at backup time'],
  ],
  [
    'a cluster not bootstrapped at backup time is reported',
    aCluster(1).with({ recovery }),
    ['etcd was not bootstrapped at backup time'],
  ],
])('%s', (_, given, differences) => {
  expect(compareWithRecords(given.build(), recovery)).toEqual(differences);
});

test.each([
  ['whose machines are all lost', three().marked('a', { gone: true }).marked('b', { gone: true })],
  ['that is new', aCluster(3).with({ recovery })],
  ['that is being deleted', three().with({ deleteRequestedAt: T0 })],
])('no steps run on a cluster %s before it is released', (_, given) => {
  const { steps, explain } = planCluster(given.build());
  expect(steps).toEqual([]);
  expect(explain.summary).toContain('reconciliation is on hold: the platform was restored');
});
