import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import type { EtcdFacts } from '../../domain/machines/machine-facts';
import type { BackupTask } from './backup-schedule.repository';
import { backupSources } from './backup-sources';

type Source = BackupTask['machines'][number];

const LEADERLESS: EtcdFacts = { memberId: 'b', members: [], isLearner: false, alarms: [] };
const FOLLOWER: EtcdFacts = { ...LEADERLESS, leaderId: 'a' };
const SILENCE = { silence: { since: new Date(0), probes: 3, confirmed: true } } as const;

const machine = (name: string, values: Partial<Source>): Source => ({
  hostname: name,
  talosEndpoint: name,
  kubernetesEndpoint: name,
  facts: { contact: 'unreachable' },
  history: { memberId: name },
  ...values,
});
const LEADER = machine('a', { facts: { contact: 'configured', etcd: { ...FOLLOWER, memberId: 'a' } } });

test.each<[string, string[], Partial<Source>, EtcdFacts | undefined]>([
  ['now has a leader', ['a', 'b'], {}, FOLLOWER],
  ['has no leader', ['a'], {}, LEADERLESS],
  ['is corrupt', ['a'], {}, { ...FOLLOWER, alarms: ['CORRUPT'] }],
  ['does not answer', ['a'], {}, undefined],
  ['answers as another member', ['a'], {}, { ...FOLLOWER, memberId: 'c' }],
  ['has never been a member', ['a'], { history: {} }, FOLLOWER],
  ['has a confirmed outage', ['a'], { history: { memberId: 'b', outages: SILENCE } }, FOLLOWER],
])('if b missed its last probe and %s, a backup tries %j', async (_, expected, values, status) => {
  const tried: string[] = [];
  const snapshots = { status: () => Promise.resolve(status) };
  for await (const target of backupSources(snapshots, [machine('b', values), LEADER], {} as SecretsBundle)) {
    tried.push(target.talosEndpoint);
  }
  expect(tried).toEqual(expected);
});
