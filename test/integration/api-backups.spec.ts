/** Tests the backup API: who sees backups, where each may be restored, and the reasons for refusals. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { MIGRATIONS_DIR } from '../../src/infrastructure/prisma/platform-backups/replay-migrations';
import { newId } from '../../src/platform/ids';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { BackupRepository } from '../../src/modules/backups/backup.repository';

const template = (name: string, more = ''): string =>
  `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v1.35.2\ntalos:\n  version: v1.13.9\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  provider: default\n  size: xs\n${more}`;
const GONE = newId();

let api: TestApi;
let operator: string;
beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('acme', 'operator');
});
afterAll(() => api.close());
afterEach(() => jest.restoreAllMocks());

const post = (path: string, body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token: operator, body });

async function stored(clusterId: string, values: { broken?: string; talos?: string } = {}): Promise<string> {
  const id = newId();
  await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at, broken)
     VALUES ($1, $2, $3, 'shop', now(), 'schedule', 544, 200, 'ab', $4, '1.35.2', now(), $5)`,
    [id, api.tenantIds.acme, clusterId, values.talos ?? '1.13.9', values.broken ?? null],
  );
  return id;
}

test('a cluster is backed up on request, and restores only its own valid backups', async () => {
  expect((await post('templates:sync', { template: template('shop') })).status).toBe(202);
  expect((await post('clusters/shop:back-up', {})).body.code).toBe('CLUSTER_NOT_READY');
  const { rows } = await api.sql.query<{ id: string }>(
    `UPDATE clusters SET bootstrapped_at = now() WHERE name = 'shop' RETURNING id`,
  );
  const clusterId = rows[0]?.id ?? '';
  expect((await post('clusters/shop:back-up', {})).status).toBe(202);
  expect((await api.sql.query('SELECT reason FROM backup_schedules')).rows).toEqual([{ reason: 'request' }]);

  const restore = async (backup: string): Promise<unknown> => {
    const { status, body } = await post('clusters/shop:restore', { backup, reason: 'bad migration' });
    return status === 202 ? body.kind : body.code;
  };
  expect(await restore(newId())).toBe('BACKUP_NOT_FOUND');
  expect(await restore(await stored(GONE))).toBe('RESTORE_REFUSED');
  expect(await restore(await stored(clusterId, { broken: 'changed' }))).toBe('RESTORE_REFUSED');
  expect(await restore(await stored(clusterId, { talos: '1.14.0' }))).toBe('RESTORE_REFUSED');
  const good = await stored(clusterId);
  expect(await restore(good)).toBe('restore');
  expect(await restore(good)).toBe('RESTORE_RUNNING');

  // A manual restore takes over from an automatic rebuild.
  await api.sql.query(`UPDATE clusters SET restore = restore || '{"by": "platform", "replaces": "lost"}'`);
  expect(await restore(good)).toBe('restore');
  const taken = await api.sql.query(
    `SELECT restore -> 'replaces' AS own, restore #> '{superseded,replaces}' AS former FROM clusters`,
  );
  expect(taken.rows).toEqual([{ own: null, former: 'lost' }]);
});

test('a restore with allowUnprotected stores its waiver, and its preview says that it may not be undone', async () => {
  await post('templates:sync', { template: template('waived') });
  const { rows } = await api.sql.query<{ id: string }>(
    `UPDATE clusters SET bootstrapped_at = now() WHERE name = 'waived' RETURNING id`,
  );
  const input = { backup: await stored(rows[0]?.id ?? ''), reason: 'etcd is damaged' };
  const preview = async (allowUnprotected: boolean): Promise<string> =>
    JSON.stringify((await post('clusters/waived:restore?dryRun=true', { ...input, allowUnprotected })).body);
  expect(await preview(false)).toContain('the restore fails and changes nothing');
  expect(await preview(true)).toContain('cannot be undone');

  expect((await post('clusters/waived:restore', { ...input, allowUnprotected: true })).status).toBe(202);
  const found = await api.sql.query(`SELECT restore FROM clusters WHERE name = 'waived'`);
  expect(found.rows).toMatchObject([{ restore: { allowUnprotected: true } }]);
});

test('a requested backup must be newer than one from a server whose clock is ahead', async () => {
  await post('templates:sync', { template: template('skewed') });
  const newest = { id: newId(), takenAt: new Date(Date.now() + 50_000).toISOString() };
  await api.sql.query(`UPDATE clusters SET bootstrapped_at = now(), backup = $1 WHERE name = 'skewed'`, [
    { failures: 0, newest },
  ]);
  const { body } = await post('clusters/skewed:back-up', {});
  expect(Date.parse(String(body.askedAt))).toBeGreaterThan(Date.parse(newest.takenAt));
});

test('a template creates a new cluster from the backup of a deleted one', async () => {
  const snapshot = await stored(GONE);
  const from = (clusterUUID: string): string =>
    `bootstrapSpec:\n  clusterUUID: ${clusterUUID}\n  snapshot: ${snapshot}\n`;
  const refused = await post('templates:sync', { template: template('again', from(newId())) });
  expect(refused.body.errors).toMatchObject([
    { path: 'ControlPlane.bootstrapSpec', code: 'BACKUP_NOT_FOUND' },
  ]);
  // This backup cannot be read, so the preview cannot name its tokens.
  const preview = await post('templates:preview', { template: template('again', from(GONE)) });
  expect(preview.text).toContain(`Restores backup ${snapshot}`);
  expect(preview.text).toContain('Leaves out every service-account token Secret');
  expect((await post('templates:sync', { template: template('again', from(GONE)) })).status).toBe(202);
  const { rows } = await api.sql.query(`SELECT restore FROM clusters WHERE name = 'again'`);
  expect(rows).toMatchObject([{ restore: { backupId: snapshot, clusterId: GONE } }]);
  const { items } = (await api.send('GET', 'tenants/acme/backups', { token: operator })).body;
  const marks = items.map((one: Record<string, unknown>) => [
    one['clusterId'] === GONE,
    one['clusterDeleted'],
  ]);
  expect(marks).toEqual(
    expect.arrayContaining([
      [true, true],
      [false, false],
    ]),
  );
});

test('the summary counts good, broken and missing backups for each full day of a cluster', async () => {
  await post('templates:sync', { template: template('calendar') });
  const now = '2026-06-15T12:00:00Z';
  const backups = api.app.get(BackupRepository);
  const summarize = backups.summarize.bind(backups);
  jest
    .spyOn(BackupRepository.prototype, 'summarize')
    .mockImplementationOnce((tx, cluster) => summarize(tx, cluster, new Date(now)));
  const { rows } = await api.sql.query<{ id: string }>(
    `UPDATE clusters SET bootstrapped_at = timestamptz '${now}' - interval '4 days' WHERE name = 'calendar' RETURNING id`,
  );
  const takenDaysAgo = async (days: number, values = {}): Promise<unknown> =>
    api.sql.query(
      `UPDATE etcd_backups SET taken_at = timestamptz '${now}' - $2 * interval '1 day' WHERE id = $1`,
      [await stored(rows[0]?.id ?? '', values), days],
    );
  await takenDaysAgo(3);
  await takenDaysAgo(3, { broken: 'changed' });
  await takenDaysAgo(2, { broken: 'changed' });
  const { body } = await api.send('GET', 'tenants/acme/backups:summary?cluster=calendar', {
    token: operator,
  });
  const without = ['calendar'];
  const nobody = { good: 0, broken: 0, missing: 0, without: [] };
  expect(body.days).toHaveLength(14);
  expect(body.lastDrilled).toBeNull();
  expect((body.days as object[]).slice(-6)).toMatchObject([
    // It came in the middle of the second.
    nobody,
    nobody,
    { ...nobody, good: 1 },
    { ...nobody, broken: 1, without },
    { ...nobody, missing: 1, without },
    // Which is not over.
    { ...nobody, day: '2026-06-15' },
  ]);
});

test('another tenant sees none of the backups', async () => {
  const own = await api.send('GET', 'tenants/acme/backups', { token: operator });
  expect(own.body.items).not.toEqual([]);
  const token = await api.token('globex', 'admin');
  expect((await api.send('GET', 'tenants/globex/backups', { token })).body.items).toEqual([]);
});

describe('the backup interval of a cluster that release 0.2.0 stored', () => {
  const migration = readdirSync(MIGRATIONS_DIR).find((name) => name.endsWith('_backup_history')) ?? '';
  const update =
    /^UPDATE clusters[^]*?\$\$;/m.exec(
      readFileSync(path.join(MIGRATIONS_DIR, migration, 'migration.sql'), 'utf8'),
    )?.[0] ?? '';
  let count = 0;

  test.each([
    ['', 300, undefined],
    ['# features: {backupConfiguration: {interval: 1h}}\n', 300, undefined],
    ['features:\n  backupConfiguration: {}\n', 300, undefined],
    ['features:\n  backupConfiguration:\n    # hourly\n    interval: 1h\n', 3600, '1h'],
    ['features: {"backupConfiguration": {"interval": "60m"}}\n', 3600, '1h'],
    ['features: {backupConfiguration: {interval: 6h}}\n', 21_600, '6h'],
  ])(
    '%j means %i s, syncs with no change and exports the interval %s',
    async (features, seconds, exported) => {
      const name = `stored-${(count += 1)}`;
      const text = template(name).replace('---', `${features}---`);
      await post('templates:sync', { template: text });
      await api.sql.query(`UPDATE clusters SET spec = spec - 'explicitBackupInterval' WHERE name = $1`, [
        name,
      ]);
      await api.sql.query(update);

      const printed = (await api.send('GET', `tenants/acme/clusters/${name}/template`, { token: operator }))
        .body.template;
      expect(/^ +interval: (\S+)/m.exec(printed)?.[1]).toBe(exported);
      await post('templates:sync', { template: text });
      await post('templates:sync', { template: printed });
      expect(
        (await api.send('GET', `tenants/acme/clusters/${name}`, { token: operator })).body,
      ).toMatchObject({
        generation: 1,
        backup: { intervalSeconds: seconds, newestAt: null, lastFailure: null },
      });
    },
  );
});

test('a cluster of any size may ask for 5 minutes, and shows its newest backup, last failure and longer interval', async () => {
  const every = (interval: string): string =>
    template('often')
      .replace('xs', 'm')
      .replace('---', `features: {backupConfiguration: {interval: ${interval}}}\n---`);
  expect((await post('templates:sync', { template: every('4m') })).body.errors).toMatchObject([
    { code: 'DURATION_RANGE', reason: '4m is outside 5m to 24h.' },
  ]);
  expect((await post('templates:sync', { template: every('5m') })).status).toBe(202);
  const newestAt = '2026-01-01T00:00:00.000Z';
  const lastFailure = { at: '2026-01-01T00:10:00.000Z', message: 'why' };
  await api.sql.query(`UPDATE clusters SET backup = $1 WHERE name = 'often'`, [
    { newest: { id: newId(), takenAt: newestAt }, lastFailure, minIntervalSeconds: 600 },
  ]);
  const { body } = await api.send('GET', 'tenants/acme/clusters?search=often', { token: operator });
  expect(body.items[0].backup).toEqual({
    newestAt,
    newestId: expect.stringMatching(/^[\da-f-]{36}$/) as string,
    lastFailure,
    intervalSeconds: 600,
    wantedIntervalSeconds: 300,
    transfer: null,
  });
});

test('each listed backup says when it expires: by its reason, the schedule, or the deletion of its cluster', async () => {
  expect((await post('templates:sync', { template: template('dated') })).status).toBe(202);
  const { rows } = await api.sql.query<{ id: string }>(`SELECT id FROM clusters WHERE name = 'dated'`);
  const clusterId = rows[0]?.id ?? '';
  const scheduled = await stored(clusterId);
  const requested = await stored(clusterId);
  await api.sql.query(
    `UPDATE etcd_backups SET cluster_name = 'dated', taken_at = '2030-01-02T10:00:00Z' WHERE cluster_id = '${clusterId}';
     UPDATE etcd_backups SET reason = 'request', taken_at = '2030-01-02T10:01:00Z' WHERE id = '${requested}';
     INSERT INTO backup_schedules (cluster_id, tenant_id, cluster_name, due_at)
     VALUES ('${clusterId}', '${api.tenantIds.acme}', 'dated', '2030-01-02T10:05:00Z')`,
  );
  const expiries = async (change = 'due_at = due_at') => {
    await api.sql.query(`UPDATE backup_schedules SET ${change} WHERE cluster_id = $1`, [clusterId]);
    const { body } = await api.send('GET', 'tenants/acme/backups?cluster=dated', { token: operator });
    const items = body.items as { id: string; expiresAt: string | null }[];
    return [scheduled, requested].map((id) => items.find((one) => one.id === id)?.expiresAt?.slice(0, 16));
  };
  expect(await expiries()).toEqual(['2030-01-02T10:14', '2030-01-09T10:01']);
  expect(await expiries('due_at = NULL')).toEqual([undefined, undefined]);
  expect(await expiries(`orphaned_at = '2030-01-03T00:00:00Z'`)).toEqual([
    '2030-02-02T00:00',
    '2030-02-02T00:00',
  ]);
});
