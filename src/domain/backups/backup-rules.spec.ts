import { chooseBackups, surplusSlowBackups } from './choose-backups';
import { coversLoss, evaluateBackupAge } from './evaluate-backup-age';
import { refuseRestore } from './check-restore';
import { expiredBackups, type KeptBackup } from './retain-backups';
import { nextBackupAt } from './schedule-backup';

const now = new Date('2026-01-07T12:00:00Z');
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const transfer = { movedBytes: 0 };
const ago = (ms: number): Date => new Date(now.getTime() - ms);

test.each([
  { intervalMs: HOUR, spread: 0, failures: 0, minutes: 57 },
  { intervalMs: HOUR, spread: 0.5, failures: 0, minutes: 60 },
  { intervalMs: HOUR, spread: 1, failures: 0, minutes: 63 },
  { intervalMs: HOUR, spread: 0.5, failures: 1, minutes: 1 },
  { intervalMs: HOUR, spread: 0.5, failures: 3, minutes: 4 },
  { intervalMs: HOUR, spread: 0.5, failures: 40, minutes: 15 },
  { intervalMs: 0, spread: 0.5, failures: 0, minutes: undefined },
])('the next backup is due in $minutes minutes after $failures failures', ({ minutes, ...turn }) => {
  const next = nextBackupAt({ now, ...turn });
  expect(next && (next.getTime() - now.getTime()) / MINUTE).toEqual(minutes);
});

test.each([
  { age: 10, intervalMs: HOUR, standing: 'Fresh' },
  { age: 72, intervalMs: HOUR, standing: 'Fresh' },
  { age: 73, intervalMs: HOUR, standing: 'Due' },
  { age: 131, intervalMs: HOUR, standing: 'Due' },
  { age: 133, intervalMs: HOUR, standing: 'Missed' },
  { age: 9999, intervalMs: 0, standing: 'Off' },
])('a backup that is $age minutes old is $standing', ({ age, intervalMs, standing }) => {
  const asked = { now, intervalMs, newestAt: ago(age * MINUTE), since: ago(99 * HOUR) };
  expect(evaluateBackupAge(asked)).toBe(standing);
  expect(coversLoss(asked)).toBe(standing === 'Fresh');
});

test.each([
  [10, 'Due'],
  [133, 'Missed'],
])('a cluster that is %i minutes old and has no backup is %s', (minutes, standing) => {
  const asked = { now, intervalMs: HOUR, since: ago(minutes * MINUTE) };
  expect(evaluateBackupAge(asked)).toBe(standing);
  expect(coversLoss(asked)).toBe(false);
});

describe('retention', () => {
  const none = { last: 0, hourly: 0, daily: 0, weekly: 0 };
  /** Builds backups that are named by their age in hours. */
  const taken = (...hours: number[]): KeptBackup[] =>
    hours.map((h) => ({ id: String(h), takenAt: ago(h * HOUR), verified: false }));
  const keeps = (backups: KeptBackup[], retention: Partial<typeof none>): string[] => {
    const expired = expiredBackups(backups, { ...none, ...retention });
    return backups.map((b) => b.id).filter((id) => !expired.includes(id));
  };

  // It is Wednesday noon, so a 13-hour-old backup is from yesterday and a 61-hour-old one from last week.
  test.each([
    { retention: { last: 2 }, kept: ['0', '0.2'] },
    { retention: { hourly: 2 }, kept: ['0', '0.2'] },
    { retention: { daily: 2 }, kept: ['0', '13'] },
    { retention: { weekly: 2 }, kept: ['0', '61'] },
    { retention: { last: 1, daily: 1, weekly: 3 }, kept: ['0', '61', '230'] },
    { retention: {}, kept: [] },
  ])('$retention keeps $kept', ({ retention, kept }) => {
    expect(keeps(taken(0, 0.2, 0.4, 2, 13, 20, 61, 100, 230), retention)).toEqual(kept);
  });

  test('keeps the newest verified backup beyond the limit', () => {
    const backups = taken(0, 1, 2, 3).map((b) => ({ ...b, verified: b.id >= '2' }));
    expect(keeps(backups, { last: 1 })).toEqual(['0', '2']);
  });

  test('keeps the newest test-restored backup beyond the limit', () => {
    const backups = taken(0, 1, 2, 3).map((b) => ({ ...b, proven: b.id >= '2' }));
    expect(keeps(backups, { last: 1 })).toEqual(['0', '2']);
  });

  test('keeps an unverified backup without counting it towards the limit', () => {
    const backups = taken(0, 13, 14, 20).map((b) => ({ ...b, verified: b.id !== '13' }));
    expect(keeps(backups, { daily: 2 })).toEqual(['0', '13', '14']);
  });
});

test('a tenant with many due backups gets only its share of the slots', () => {
  const due = Array.from({ length: 200 }, (_, i) => ({
    clusterId: String(i),
    tenantId: i < 100 ? 'sick' : `t${i}`,
    dueAt: new Date(i),
  }));
  const running = ['sick', 'other'].map((tenantId) => ({
    tenantId,
    managed: true,
    startedAt: new Date(0),
    transfer,
  }));
  const chosen = chooseBackups(due, running, { total: 8, perTenant: 2 }, new Date(2 * MINUTE));
  expect(chosen.map((b) => b.tenantId)).toEqual(['sick', 't100', 't101', 't102', 't103', 't104']);
});

test.each([
  { seconds: 59, chosen: [] },
  { seconds: 60, chosen: ['good'] },
])("after $seconds s of four backups from tenants' own machines, $chosen starts", ({ seconds, chosen }) => {
  const running = ['a', 'a', 'b', 'b'].map((tenantId) => ({
    tenantId,
    managed: false,
    startedAt: new Date(0),
    transfer,
  }));
  const due = ['a', 'b', 'good'].map((tenantId) => ({ clusterId: tenantId, tenantId, dueAt: new Date(0) }));
  const started = chooseBackups(due, running, { total: 4, perTenant: 2 }, new Date(seconds * 1000));
  expect(started.map(({ tenantId }) => tenantId)).toEqual(chosen);
});

test('four long backups of managed control planes leave their slots to another tenant', () => {
  const running = ['a', 'a', 'b', 'b'].map((tenantId) => ({
    tenantId,
    managed: true,
    startedAt: ago(5 * MINUTE),
    transfer,
  }));
  const due = [{ clusterId: 'good', tenantId: 'good', dueAt: now }];
  expect(chooseBackups(due, running, { total: 4, perTenant: 2 }, now)).toEqual(due);
});

test.each([
  ['a slow one', [HOUR], ['awaited']],
  ['a quick one', [0], []],
  ['two slow ones', [HOUR, HOUR], []],
])(
  "beside %s of its tenant's, a backup that a restore awaits gets at most one spare slot",
  (_, ages, expected) => {
    const running = ages.map((ms) => ({ tenantId: 't', managed: false, startedAt: ago(ms), transfer }));
    const due = [
      { clusterId: 'scheduled', tenantId: 't', dueAt: ago(HOUR) },
      { clusterId: 'awaited', tenantId: 't', dueAt: now, isAwaited: true },
    ];
    const chosen = chooseBackups(due, running, { total: 8, perTenant: 1 }, now);
    expect(chosen.map(({ clusterId }) => clusterId)).toEqual(expected);
  },
);

test('with every place for slow backups taken for hours, a large backup starts, and displaces the slowest', () => {
  const trickling = Array.from({ length: 32 }, (_, index) => ({
    tenantId: `t${index}`,
    managed: false,
    startedAt: ago(3 * HOUR),
    transfer: { movedBytes: index === 7 ? 1 : 1000 },
  }));
  const due = [{ clusterId: 'large', tenantId: 'large', dueAt: now }];
  expect(chooseBackups(due, trickling, { total: 8, perTenant: 1 }, now, new Set(['large']))).toEqual(due);
  expect(surplusSlowBackups(trickling, now)).toEqual([]);
  const large = { tenantId: 'large', managed: false, startedAt: ago(2 * MINUTE), transfer };
  expect(surplusSlowBackups([...trickling, large], now)).toEqual([trickling[7]]);
});

test('forty tenants with hanging buckets give up eight slots, which go to a quick tenant and not back to them', () => {
  const now = new Date(600_000);
  const hanging = Array.from({ length: 40 }, (_, index) => ({
    tenantId: `t${index}`,
    managed: false,
    startedAt: new Date(index),
    transfer,
  }));
  const surplus = surplusSlowBackups(hanging, now);
  expect(surplus).toEqual(hanging.slice(32));
  const slowTenants = new Set(surplus.map(({ tenantId }) => tenantId));
  const due = [...slowTenants, 'quick'].map((tenantId, index) => ({
    clusterId: tenantId,
    tenantId,
    dueAt: new Date(index),
  }));
  const startedBeside = (count: number) =>
    chooseBackups(due, hanging.slice(0, count), { total: 8, perTenant: 1 }, now, slowTenants).map(
      ({ tenantId }) => tenantId,
    );
  expect(startedBeside(32)).toEqual(['quick']);
  expect(startedBeside(31)).toEqual(['t32', 'quick']);
});

test.each([
  { backup: {}, target: {}, refused: undefined },
  { backup: { broken: 'its hash differs' }, target: {}, refused: 'BackupBroken' },
  { backup: { verified: false }, target: {}, refused: 'BackupNotVerified' },
  { backup: {}, target: { clusterId: 'b' }, refused: 'BackupOfAnotherCluster' },
  { backup: {}, target: { clusterId: 'b' }, foreignNamed: true, refused: undefined },
  { backup: { talosVersion: '1.11.0' }, target: { talosVersion: '1.10.9' }, refused: 'BackupTooNew' },
  { backup: { talosVersion: '1.13.9' }, target: { talosVersion: '1.11.2' }, refused: undefined },
  { backup: { talosVersion: '1.10.9' }, target: { talosVersion: '1.13.9' }, refused: undefined },
  ...[
    { kubernetesVersion: '1.34.9', refused: 'BackupOfAnotherKubernetes' },
    { kubernetesVersion: '1.35.9', refused: undefined },
    { kubernetesVersion: '1.36.9', refused: undefined },
    { kubernetesVersion: '1.37.0', refused: 'BackupOfAnotherKubernetes' },
  ].flatMap(({ refused, ...backup }) => [
    { backup, target: { clusterId: 'b' }, foreignNamed: true, refused },
    { backup, target: {}, refused: undefined },
  ]),
])(
  'restoring the backup $backup to $target gives the refusal $refused',
  ({ backup, target, foreignNamed = false, refused }) => {
    const base = { clusterId: 'a', talosVersion: '1.13.9', kubernetesVersion: '1.36.3' };
    const question = {
      backup: { ...base, verified: true, ...backup },
      target: { ...base, ...target },
      foreignNamed,
    };
    expect(refuseRestore(question)?.reason).toBe(refused);
  },
);
