/** Lifetimes and labels, from the API to the job that deletes. The machines are only rows. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { deleteClusterRows } from '../../src/database/statements/write-cluster-state';
import { ACCESS_MATRIX, type AccessRow } from '../../src/domain/access/access-matrix';
import { BackupAvailability } from '../../src/modules/clusters/backup-availability';
import { ClusterExpiries } from '../../src/modules/clusters/expiry/cluster-expiries';
import { ExpiryRepository } from '../../src/modules/clusters/expiry/expiry.repository';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const HOUR_MS = 3_600_000;

let api: TestApi;
let token: string;
let staff: string;
let count = 0;
let name: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
  staff = await api.token('platform', 'platform-admin');
  await api.send('PATCH', 'tenants/acme/quota', { token: staff, body: { clusters: 100 } });
});
afterAll(() => api.close());
beforeEach(() => {
  name = `c${++count}`;
});
afterEach(() => jest.restoreAllMocks());

const post = (path: string, body: object = {}): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token, body });
const get = (path: string): Promise<Answered> => api.send('GET', `tenants/acme/${path}`, { token });
const asStaff = (path: string, body: object = {}): Promise<Answered> =>
  api.send('POST', path, { token: staff, body });
const template = (fields: string): string => managedTemplate(name).replace('\n', `\n${fields}\n`);
const sync = (fields: string, query = ''): Promise<Answered> =>
  post(`templates:sync${query}`, { template: template(fields) });
const read = async (): Promise<Answered['body']> => (await get(`clusters/${name}`)).body;
const end = async (): Promise<number> => Date.parse((await read()).expiresAt);
const codes = ({ body }: Answered): string[] => body.errors?.map(({ code }: { code: string }) => code);
const set = (columns: string): Promise<unknown> =>
  api.sql.query(`UPDATE clusters SET ${columns} WHERE name = $1`, [name]);

describe('the lifetime in a template', () => {
  test('an unchanged ttl keeps an extended end through syncs, a resize and an export', async () => {
    await sync('ttl: 4h');
    const first = await end();
    expect(first - Date.parse((await read()).createdAt)).toBeCloseTo(4 * HOUR_MS, -5);
    await post(`clusters/${name}:extend`, { ttlSeconds: 60 });
    expect(await end()).toBe(first);
    await post(`clusters/${name}:extend`, { ttlSeconds: 86_400 });
    const extended = await end();
    expect(extended - first).toBeCloseTo(20 * HOUR_MS, -5);
    expect((await sync('ttl: 240m')).body.unchanged).toBe(true);
    await sync('ttl: 4h\nlabels: {a: b}');
    await post(`clusters/${name}:scale`, { size: 's' });
    const exported = (await get(`clusters/${name}/template`)).body;
    expect(exported.template).toContain('ttl: 4h');
    expect((await post('templates:sync', exported)).body.unchanged).toBe(true);
    expect(await end()).toBe(extended);
  });

  test('a new or shorter one needs consent, a longer one or its removal does not, and no machine changes', async () => {
    await sync('');
    expect((await post(`clusters/${name}:extend`, { ttlSeconds: 60 })).body.code).toBe('NO_LIFETIME');
    expect(codes(await sync('ttl: 4h'))).toEqual(['DESTROYS_DATA']);
    const preview = (await sync('ttl: 4h', '?dryRun=true')).body;
    expect(preview.consequences.map(({ what }: { what: string }) => what)).toEqual([
      'the cluster expires in 4h, and is then deleted',
    ]);
    await sync('ttl: 4h', `?accept=destroy&previewToken=${preview.token}`);
    const first = await end();
    await sync('ttl: 1d');
    expect(await end()).toBe(first + 20 * HOUR_MS);
    expect(codes(await sync('ttl: 2h'))).toEqual(['DESTROYS_DATA']);
    await sync('ttl: 2h', '?accept=destroy');
    expect(await end()).toBe(first - 2 * HOUR_MS);
    await sync('');
    expect((await read()).expiresAt).toBeNull();
    const { rows } = await api.sql.query('SELECT requested_changes FROM clusters WHERE name = $1', [name]);
    expect(rows).toEqual([{ requested_changes: 0 }]);
  });

  test('every role that may sync a template may also delete its cluster', () => {
    const reachOf = (resource: string, verb: string): AccessRow['reach'] =>
      ACCESS_MATRIX.find((row) => row.resource === resource && row.verb === verb)!.reach;
    expect(reachOf('cluster', 'delete')).toMatchObject(reachOf('template', 'sync'));
  });

  test('a ttl whose end has passed is refused', async () => {
    await sync('ttl: 4h');
    await set(`expires_at = expires_at - interval '3 hours'`);
    expect(codes(await sync('ttl: 2h', '?accept=destroy'))).toEqual(['LIFETIME_OVER']);
  });

  test.each([
    ['0', 'DURATION_RANGE'],
    ['59s', 'DURATION_RANGE'],
    ['366d', 'DURATION_RANGE'],
    ['4', 'DURATION'],
    ['2030-01-01T00:00:00Z', 'DURATION'],
  ])('the ttl %s is refused with %s', async (ttl, code) => {
    expect(codes(await sync(`ttl: ${ttl}`))).toEqual([code]);
  });

  test('a lifetime and deletion protection exclude each other in both orders, also for an earlier release', async () => {
    const protecting = 'features: {deletionProtection: true}';
    expect(codes(await sync(`ttl: 4h\n${protecting}`))).toEqual(['LIFETIME_PROTECTED']);
    await sync('ttl: 4h');
    expect((await post(`clusters/${name}:protect`)).body.code).toBe('CLUSTER_EXPIRES');
    await expect(set('deletion_protection = true')).rejects.toThrow('clusters_protected_not_expiring');
    await sync(protecting);
    expect(await read()).toMatchObject({ expiresAt: null, deletionProtection: true });
    await sync('');
    await post(`clusters/${name}:protect`);
    expect(codes(await sync('ttl: 4h', '?accept=destroy'))).toEqual(['LIFETIME_PROTECTED']);
  });
});

describe('the job', () => {
  /** Lets minutes pass for this cluster alone, each with one run. */
  async function pass(minutes: number): Promise<void> {
    for (let minute = 0; minute < minutes; minute += 1) {
      await set(`expires_at = expires_at - interval '61 seconds',
        expiry = expiry || jsonb_build_object('checkedAt', now() - interval '61 seconds')`);
      await api.app.get(ClusterExpiries).run();
    }
  }

  async function events(): Promise<Record<string, number>> {
    const { rows } = await api.sql.query(
      `SELECT reason, sum(count)::int AS count FROM events
       WHERE cluster_id = (SELECT id FROM clusters WHERE name = $1) GROUP BY 1`,
      [name],
    );
    return Object.fromEntries(rows.map((row) => [row.reason, row.count]));
  }

  /** The notice of 40 minutes is 10 minutes long, and has just been given. */
  beforeEach(async () => {
    await api.sql.query('UPDATE clusters SET expires_at = NULL, expiry = NULL');
    await post('clusters', { name, ttlSeconds: 2400 });
    await set(`expires_at = now() + interval '11 minutes'`);
    await pass(1);
  });

  test('notifies, and deletes as a tenant would when the notice has passed', async () => {
    await pass(9);
    expect([await events(), (await read()).deleteRequestedAt]).toEqual([{ Expiring: 1 }, null]);
    await pass(2);
    expect([await events(), (await read()).state]).toEqual([{ Expiring: 1, Expired: 1 }, 'Deleting']);
    const { rows } = await api.sql.query(
      `SELECT actor FROM audit_events WHERE action = 'cluster.delete' AND object = 'cluster/' || $1`,
      [name],
    );
    expect(rows).toEqual([{ actor: 'platform:expiry' }]);
    expect((await post(`clusters/${name}:extend`, { ttlSeconds: 60 })).body.code).toBe('CLUSTER_DELETING');
  });

  const reason = { reason: 'test' };
  const HOLDS: [string, begin: () => Promise<unknown>, end: () => Promise<unknown>][] = [
    ['Paused', () => post(`clusters/${name}:pause`, reason), () => post(`clusters/${name}:resume`)],
    [
      'Frozen',
      () => api.send('PUT', 'freeze', { token: staff, body: reason }),
      () => api.send('DELETE', 'freeze', { token: staff }),
    ],
    ['Suspended', () => asStaff('tenants/acme:suspend', reason), () => asStaff('tenants/acme:resume')],
  ];

  test.each([...HOLDS, ['PlatformRestored', () => set(`recovery = '{}'`), () => set('recovery = NULL')]])(
    'reports a cluster that is %s at its end, and notifies again afterwards',
    async (blocker, begin, lift) => {
      await begin();
      await set('expires_at = now()');
      await pass(2);
      const { expiryBlocker } = await read();
      await lift();
      await pass(1);
      expect([expiryBlocker, await events()]).toEqual([blocker, { Expiring: 2, ExpiryBlocked: 1 }]);
      expect((await end()) - Date.now()).toBeCloseTo(600_000, -5);
    },
  );

  test.each(HOLDS)('notifies again after a cluster was %s between two runs', async (_, begin, lift) => {
    await begin();
    await lift();
    await pass(1);
    expect(await events()).toEqual({ Expiring: 2 });
  });

  test('requests a backup at the end, and deletes only when that exists', async () => {
    jest.spyOn(api.app.get(BackupAvailability), 'hasStore').mockResolvedValue(true);
    await set('bootstrapped_at = now()');
    await pass(13);
    const { rows } = await api.sql.query('SELECT reason FROM backup_schedules WHERE cluster_name = $1', [
      name,
    ]);
    expect([rows, (await read()).deleteRequestedAt]).toEqual([[{ reason: 'request' }], null]);
    await set(
      `backup = backup || jsonb_build_object('newest', jsonb_build_object('id', 'b', 'takenAt', now()))`,
    );
    await pass(1);
    expect((await read()).state).toBe('Deleting');
  });

  test("a run that cannot check all of one tenant's clusters ends, and has checked another tenant's", async () => {
    await post('clusters', { name: `${name}-b`, ttlSeconds: 2400 });
    await post('clusters', { name: `${name}-c`, ttlSeconds: 2400 });
    await api.send('POST', 'tenants/globex/clusters', {
      token: await api.token('globex', 'operator'),
      body: { name: 'other', ttlSeconds: 2400 },
    });
    await api.sql.query(`UPDATE clusters SET expiry = expiry || jsonb_build_object('checkedAt',
      now() - CASE name WHEN 'other' THEN interval '61 seconds' ELSE interval '62 seconds' END)`);
    const checks = jest.spyOn(api.app.get(ExpiryRepository), 'surroundings');
    const start = performance.now();
    jest.spyOn(performance, 'now').mockImplementation(() => start + checks.mock.calls.length * 6000);
    await api.app.get(ClusterExpiries).run();
    expect(checks.mock.calls.map(([tx]) => tx.tenantId)).toEqual([api.tenantIds.acme, api.tenantIds.globex]);
  });

  test('removes the lifetime after a server of 0.8.0 has written the template', async () => {
    await set(`spec = spec - 'ttlSeconds'`);
    await pass(1);
    expect([await events(), (await read()).expiresAt]).toEqual([{ Expiring: 1, LifetimeRemoved: 1 }, null]);
  });
});

describe('labels', () => {
  const LABELS = {
    'l-a': { team: 'shop', stage: 'prod' },
    'l-b': { team: 'shop', 'example.com/owner': 'Ann "B": #1' },
    'l-c': { team: 'blog', stage: '' },
    'l-d': {},
  };
  const names = ({ body }: Answered): string => body.items.map((item: { name: string }) => item.name).join();
  const select = (selector: string, more = ''): Promise<Answered> =>
    get(`clusters?search=l-&labelSelector=${encodeURIComponent(selector)}${more}`);

  beforeAll(async () => {
    for (const [cluster, labels] of Object.entries(LABELS)) {
      await post('clusters', { name: cluster, labels });
    }
  });

  test.each([
    ['team=shop', 'l-a,l-b'],
    ['team == shop, stage!=prod', 'l-b'],
    ['team in (shop, blog),stage', 'l-a,l-c'],
    ['team notin (shop)', 'l-c,l-d'],
    ['!stage', 'l-b,l-d'],
    ['stage=', 'l-c'],
    ['example.com/owner=Ann "B": #1', 'l-b'],
    ["team=';--", ''],
  ])('the selector %s lists %s', async (selector, listed) => {
    expect(names(await select(selector))).toBe(listed);
  });

  test.each(['', 'a=b,', '=b', 'a b', 'a in ()', 'a in (b', 'a>1', 'a=\x01'])(
    'the selector %j is refused',
    async (selector) => {
      expect((await select(selector)).body.code).toBe('REQUEST_INVALID');
    },
  );

  test('a page token continues only its own selector', async () => {
    const { nextPageToken } = (await select('team=shop', '&pageSize=1')).body;
    expect(names(await select('team=shop', `&pageToken=${nextPageToken}`))).toBe('l-b');
    expect((await select('team=blog', `&pageToken=${nextPageToken}`)).body.code).toBe('PAGE_TOKEN_INVALID');
  });

  test("operators select clusters and tenants, and a tenant's selector reaches no other tenant", async () => {
    const list = async (path: string, as: string): Promise<string> =>
      names(await api.send('GET', path, { token: as }));
    await api.send('PATCH', 'tenants/globex', { token: staff, body: { labels: { plan: 'gold' } } });
    expect([
      await list('fleet/clusters?labelSelector=team=blog', staff),
      await list('tenants?labelSelector=plan=gold', staff),
      await list('tenants?labelSelector=plan=gold', token),
      await list('tenants?labelSelector=!plan', token),
    ]).toEqual(['l-c', 'globex', '', 'acme']);
  });

  test("a guest cannot probe its tenant's labels with a selector", async () => {
    const body = { name: 'visitor', role: 'guest' };
    const created = await api.send('POST', 'tenants/acme/tokens', {
      token: await api.token('acme', 'admin'),
      body,
    });
    expect((await api.send('GET', 'tenants?labelSelector=plan', { token: created.body.token })).status).toBe(
      403,
    );
  });

  test('usage is split by the requested labels, also of deleted clusters', async () => {
    await api.sql.query(
      `INSERT INTO usage_periods SELECT id, tenant_id, name, 'xs', '2026-03-01', '2026-03-02' FROM clusters WHERE name LIKE 'l-%'`,
    );
    const prisma = api.app.get(SystemPrisma);
    const ids: string[] = [(await get('clusters/l-a')).body.id, (await get('clusters/l-c')).body.id];
    await prisma.backupSchedule.create({
      data: { clusterId: ids[1]!, tenantId: api.tenantIds.acme, clusterName: 'l-c' },
    });
    for (const id of ids) {
      const cluster = { id, tenantId: api.tenantIds.acme } as Parameters<typeof deleteClusterRows>[1];
      await prisma.$transaction((tx) => deleteClusterRows(tx, cluster, `cluster:${id}`));
    }
    const period = 'from=2026-03-01&to=2026-04-01';
    const total = { tenant: 'acme', tier: 'xs' };
    expect((await get(`usage?${period}`)).body.totals).toEqual([{ ...total, hours: 96 }]);
    const fleet = await api.send('GET', `fleet/usage?${period}&clusterLabels=team`, { token: staff });
    expect(fleet.body.totals).toEqual([
      { ...total, hours: 48, clusterLabels: { team: 'shop' } },
      { ...total, hours: 24, clusterLabels: { team: 'blog' } },
      { ...total, hours: 24, clusterLabels: {} },
    ]);
    const csv = (await get(`usage:export?${period}&of=totals&clusterLabels=team,stage`)).text;
    expect(csv.replaceAll(/,2026[^,]*/g, '').split('\n')).toEqual([
      'tenant,kind,name,hours,from,to,cluster_label:team,cluster_label:stage',
      'acme,control-plane,xs,24,shop,prod',
      'acme,control-plane,xs,24,shop,',
      'acme,control-plane,xs,24,blog,',
      'acme,control-plane,xs,24,,',
      '',
    ]);
  });
});
