import { A_SPEC, aCluster, later, type SnapshotBuilder, T0 } from '../../../../test/support/a-cluster';
import type { EtcdFacts } from '../../machines/machine-facts';
import { DISRUPTIONS } from '../disruption-table';
import { chooseDisruption } from '../disruption/choose-disruption';
import { planCluster } from '../plan-cluster';
import type { BackupView } from '../model/stored/backups';
import type { EtcdUpkeep } from '../model/stored/etcd';

const MIB = 2 ** 20;
const MINUTE = 60_000;
const NOW = later(600 * MINUTE);
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const backedUp = (takenAt: Date): BackupView => ({ failures: 0, newest: { id: 'backup', takenAt } });
const ALARM = { alarms: ['NOSPACE'], sizeBytes: 100 * MIB };
const FRAGMENTED = { sizeBytes: 500 * MIB, usedBytes: 100 * MIB };

/** Builds a cluster whose etcd leader is machine `a`. */
function cluster(
  etcd: Partial<EtcdFacts>,
  round?: Partial<EtcdUpkeep>,
  names = ['a', 'b', 'c'],
): SnapshotBuilder {
  const cause = etcd.alarms === undefined ? 'fragmentation' : 'no-space';
  const builder = aCluster(names.length)
    .at(NOW)
    .with({
      spec: { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } },
      bootstrappedAt: T0,
      wasReady: true,
      backup: backedUp(ago(MINUTE)),
      ...(round && {
        etcdUpkeep: { cause, startedAt: ago(5 * MINUTE), updatedAt: ago(1000), attempted: [], ...round },
      }),
    });
  for (const name of names) {
    builder.machine(name, 'ready').seen(name, {
      etcd: { memberId: name, members: [], leaderId: 'a', isLearner: false, alarms: [], ...etcd },
    });
  }
  return builder;
}

const next = (builder: SnapshotBuilder): string[] =>
  chooseDisruption(builder.build(), DISRUPTIONS).steps.map(({ type, target }) => `${type} ${target}`);

describe('NOSPACE', () => {
  const compacted = { quotaBytes: 200 * MIB };

  test.each<[Partial<EtcdUpkeep> | undefined, string]>([
    [undefined, 'BeginEtcdUpkeep etcd'],
    [{ startedAt: ago(1000) }, 'AskForBackup demo'],
    [{}, 'CompactEtcd etcd'],
    [compacted, 'DefragmentEtcd b'],
    [{ ...compacted, attempted: ['b'] }, 'DefragmentEtcd c'],
    [{ ...compacted, attempted: ['b', 'c'] }, 'DefragmentEtcd a'],
    [{ ...compacted, attempted: ['b', 'c', 'a'] }, 'DisarmEtcdAlarm etcd'],
    [{ quotaBytes: 101 * MIB, attempted: ['b', 'c', 'a'] }, 'EndEtcdUpkeep etcd'],
    [{ outcome: 'full', updatedAt: ago(15 * MINUTE) }, 'BeginEtcdUpkeep etcd'],
  ])('after %j, plans %s', (round, expected) => {
    expect(next(cluster(ALARM, round))).toEqual([expected]);
  });

  test('waits for facts from after the last action, and for an unconfirmed member', () => {
    expect(next(cluster(ALARM, compacted).marked('c', { factsAt: ago(2000) }))).toEqual([]);
    const unconfirmed = { ...compacted, attempted: ['b'], pending: 'b' };
    expect(next(cluster(ALARM, unconfirmed))).toEqual([]);
    expect(next(cluster(ALARM, { ...unconfirmed, updatedAt: ago(2 * MINUTE) }))).toEqual([
      'DefragmentEtcd c',
    ]);
  });

  test('failing backups do not keep etcd read-only', () => {
    const given = cluster(ALARM, {}).with({ backup: { failures: 1, askedAt: ago(3 * MINUTE) } });
    expect(chooseDisruption(given.build(), DISRUPTIONS).steps).toMatchObject([
      { type: 'CompactEtcd', skippedBackup: expect.stringContaining('the backup failed') as string },
    ]);
  });

  test.each([
    [2, []],
    [3, ['CompactEtcd etcd']],
  ])('with its backup running for %i minutes, plans %j', (minutes, expected) => {
    const since = ago(minutes * MINUTE);
    const backup = { failures: 0, askedAt: since, runningSince: since };
    expect(next(cluster(ALARM, {}).with({ backup }))).toEqual(expected);
  });

  test('defragments only once a cancelled backup has had time to close its snapshot', () => {
    const after = (ms: number): string[] =>
      next(cluster(ALARM, { ...compacted, backupCancelledAt: ago(ms) }));
    expect([after(1000), after(MINUTE)]).toEqual([[], ['DefragmentEtcd b']]);
  });

  test('cancels a backup that has begun since the compaction, and does not defragment beside it', () => {
    const backup = { ...backedUp(ago(MINUTE)), runningSince: ago(1000) };
    expect(next(cluster(ALARM, compacted).with({ backup }))).toEqual(['CompactEtcd etcd']);
  });

  test('an etcd that stays full finishes one backup before the next try', () => {
    const full = { outcome: 'full', startedAt: ago(25 * MINUTE), updatedAt: ago(20 * MINUTE) } as const;
    const withNewest = (takenAt: Date): string[] =>
      next(cluster(ALARM, full).with({ backup: { ...backedUp(takenAt), runningSince: ago(MINUTE) } }));
    expect([withNewest(ago(60 * MINUTE)), withNewest(ago(19 * MINUTE))]).toEqual([
      [],
      ['BeginEtcdUpkeep etcd'],
    ]);
  });

  test('a corrupt etcd is left alone', () => {
    expect(next(cluster({ alarms: ['NOSPACE', 'CORRUPT'] }))).toEqual([]);
  });

  test('too much data is explained, and no machine is rebooted or replaced for it', () => {
    const full = cluster({ ...ALARM, alarms: [] }, { outcome: 'full', quotaBytes: 100 * MIB })
      .seen('c', { etcd: { memberId: 'c', members: [], leaderId: 'a', isLearner: false, ...ALARM } })
      .marked('c', { history: { healthyAt: T0, unhealthySince: ago(60 * MINUTE) } });
    expect(next(full)).toEqual([]);
    expect(planCluster(full.build()).conditions).toContainEqual({
      type: 'EtcdHealthy',
      status: 'False',
      reason: 'NoSpace',
      message: expect.stringMatching(/100 MiB of its 100 MiB quota.*delete Kubernetes objects/),
    });
  });
});

describe('routine defragmentation', () => {
  test.each<[Partial<EtcdUpkeep> | undefined, string]>([
    [undefined, 'BeginEtcdUpkeep etcd'],
    [{ startedAt: ago(1000) }, 'AskForBackup demo'],
    [{}, 'DefragmentEtcd b'],
    [{ attempted: ['b', 'c'] }, 'DefragmentEtcd a'],
    [{ attempted: ['b', 'c', 'a'] }, 'EndEtcdUpkeep etcd'],
  ])('after %j, plans %s', (round, expected) => {
    expect(next(cluster(FRAGMENTED, round))).toEqual([expected]);
  });

  test('goes on after a backup that took 70 minutes', () => {
    const began = ago(71 * MINUTE);
    const backup = { ...backedUp(ago(70 * MINUTE)), verifiedAt: ago(0) };
    const given = cluster(FRAGMENTED, { startedAt: began, updatedAt: began }).with({ backup });
    expect(next(given)).toEqual(['DefragmentEtcd b']);
  });

  test.each([
    [
      'another backup runs',
      cluster(FRAGMENTED, {}).with({ backup: { ...backedUp(ago(MINUTE)), runningSince: ago(1000) } }),
    ],
    ['little space is reclaimable', cluster({ sizeBytes: 90 * MIB, usedBytes: MIB })],
    ['most of the database is in use', cluster({ sizeBytes: 900 * MIB, usedBytes: 700 * MIB })],
    ['it has just run', cluster(FRAGMENTED, { outcome: 'done' })],
    ['another API server is down', cluster(FRAGMENTED, {}).seen('c', { kubernetesReady: false })],
    ['the backup fails', cluster(FRAGMENTED, {}).with({ backup: { failures: 2, askedAt: ago(4 * MINUTE) } })],
    ['the only member is far from its quota', cluster(FRAGMENTED, undefined, ['a'])],
    ['the tenant runs the control plane', cluster(FRAGMENTED).with({ managed: false })],
  ])('does nothing when %s', (_, builder) => {
    expect(next(builder)).toEqual([]);
  });
});

test('a resize to a tier whose quota is too small admits no new member', () => {
  const resizing = (bytes: number): SnapshotBuilder =>
    cluster({ sizeBytes: bytes, usedBytes: bytes })
      .requested('a', { outdated: true })
      .machine('d', 'maintenance');
  expect(next(resizing(1000 * MIB))).toEqual(['ApplyConfig d']);
  expect(next(resizing(3000 * MIB))).toEqual([]);
});
