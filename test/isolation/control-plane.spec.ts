/** What platform operators may see and do on a tenant's cluster without a support session. */
import { newId } from '../../src/platform/ids';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const reason = 'ticket 7';
const ACTIONS = ['/machines/cp-1:reboot', ':defragment', ':back-up', '/machines/cp-1:remediate', ':pause'];
let api: TestApi;
let staff: string;
let admin: string;

beforeAll(async () => {
  api = await createTestApi();
  staff = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  for (const name of ['managed', 'own']) {
    await api.send('POST', 'tenants/acme/templates:sync', {
      token: admin,
      body: { template: managedTemplate(name) },
    });
    const { rows } = await api.sql.query<{ id: string }>(
      'UPDATE clusters SET bootstrapped_at = now(), managed = $2 WHERE name = $1 RETURNING id',
      [name, name === 'managed'],
    );
    for (const [machine, role] of [
      ['cp-1', 'control-plane'],
      ['worker-1', 'worker'],
    ]) {
      await api.sql.query(
        `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
         VALUES ($1, $2, $3, $4, $5, $4, $6, 'Running', true)`,
        [newId(), api.tenantIds.acme, rows[0]?.id, role, machine, name === 'managed' && role !== 'worker'],
      );
    }
  }
});
afterAll(() => api.close());

const get = (path: string, token = staff): Promise<Answered> =>
  api.send('GET', `tenants/acme/clusters/${path}`, { token });
const post = (path: string, token = staff): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/${path}`, {
    token,
    body: path.includes(':resume') ? {} : { reason },
  });

test("an operator can neither see nor change a tenant's own control plane, nor repair its workers", async () => {
  const paths = [
    ...ACTIONS,
    ':resume',
    ':resume?dryRun=true',
    ':defragment?dryRun=true',
    '/machines/cp-1:reboot?dryRun=true',
  ];
  for (const path of [...paths.map((one) => `own${one}`), 'managed/machines/worker-1:power-cycle']) {
    expect([path, (await post(path)).body.code]).toEqual([path, 'FORBIDDEN']);
  }
  expect([(await get('own/control-plane')).status, (await get('own/logs')).status]).toEqual([403, 404]);
});

test('platform support sees a managed control plane without its workers, and can take no action', async () => {
  const token = await api.token('platform', 'platform-support');
  const { body } = await get('managed/control-plane', token);
  expect(body).toMatchObject({ machines: [{ name: 'cp-1', allowedActions: [] }], allowedActions: [] });
  for (const path of ACTIONS) {
    expect([path, (await post(`managed${path}`, token)).status]).toEqual([path, 403]);
  }
});

describe('a halted rollout', () => {
  const by = { by: 'token:ann', at: '2026-01-01T00:00:00.000Z', reason };
  const halt = (actor: string): object => ({
    kind: 'Machine',
    name: 'cp-1',
    waitsFor: 'RolledBack',
    since: by.at,
    message: 'the upgrade failed',
    forceable: false,
    actor,
    action: 'Wait.',
    operatorAction: 'Run: retry --tenant TENANT',
    operatorCommand: 'retry --tenant TENANT',
  });
  const condition = (why: string): object => ({
    type: 'TalosUpToDate',
    status: 'False',
    reason: why,
    message: '',
    lastTransitionTime: by.at,
  });
  const set = (column: string, value: unknown): Promise<unknown> =>
    api.sql.query(`UPDATE clusters SET ${column} = $1`, [value === null ? null : JSON.stringify(value)]);
  const retry = (cluster = 'halted', token = staff): Promise<Answered> =>
    api.send('POST', `tenants/acme/clusters/${cluster}/upgrade:retry`, { token });
  const audited = async (): Promise<string[]> => {
    const { rows } = await api.sql.query<{ action: string }>(
      `SELECT action FROM audit_events WHERE object = 'cluster/halted' AND actor LIKE 'platform:%' ORDER BY seq`,
    );
    return rows.map(({ action }) => action);
  };
  beforeAll(() =>
    api.send('POST', 'tenants/acme/templates:sync', {
      token: admin,
      body: { template: managedTemplate('halted') },
    }),
  );
  beforeEach(async () => {
    await set('stuck', [halt('platform')]);
    await set('conditions', [condition('RolledBack')]);
  });
  afterEach(() =>
    api.sql.query(
      `UPDATE clusters SET stuck = '[]', conditions = '[]', pause = NULL, upgrade_hold = NULL, restore = NULL`,
    ),
  );

  test("is inspected and retried by a platform admin, audited, without the tenant's data or a way past its window", async () => {
    await api.sql.query(
      `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message)
       SELECT gen_random_uuid(), tenant_id, id, 'Warning', unnest($1::text[]), unnest($2::text[]) FROM clusters WHERE name = 'halted'`,
      [
        ['RolledBack', 'DrainBlocked'],
        ['booted the old image', 'pod shop/secret-pod'],
      ],
    );
    const requests = async (): Promise<unknown> =>
      (await api.sql.query(`SELECT requested_changes FROM clusters WHERE name = 'halted'`)).rows;
    const before = await requests();
    expect((await get('halted/explain')).body.advice).toMatchObject([
      { actor: 'platform', command: 'retry --tenant acme', retryable: true },
    ]);
    expect((await get('halted/explain', admin)).body.advice).toMatchObject([
      { actor: 'platform', action: 'Wait.', command: null },
    ]);

    const { status, body } = await retry();
    const followed = await api.send('GET', `tenants/acme/operations/${String(body.id)}`, { token: staff });
    expect([status, followed.status, await requests()]).toEqual([202, 200, before]);
    const running = await api.send('GET', 'tenants/acme/operations?cluster=halted', { token: admin });
    expect(running.text).not.toContain('Superseded');

    expect((await retry('halted', admin)).status).toBe(202);
    await api.sql.query(
      `UPDATE operations SET state = 'Failed', finished_at = now(), error = $1 WHERE cluster_name = 'halted' AND kind = 'upgrade'`,
      [{ code: 'MANIFEST_REFUSED', message: 'manifest secret-manifest was refused' }],
    );
    const { text } = await get('halted/timeline');
    expect(text).toContain('MANIFEST_REFUSED');
    expect(text).toMatch(/requested by the tenant.*a platform operator retried the halted rollout/);
    expect(text).toContain('booted the old image');
    expect(text).not.toMatch(/secret-pod|secret-manifest|CreateAsked/);
    expect((await get('halted/timeline', admin)).text).toMatch(/secret-manifest.*secret-pod/);
    expect(await audited()).toEqual(['cluster.explain', 'cluster.retry-upgrade', 'cluster.timeline']);
  });

  test("is in the tenant's list of clusters, and its advice says which remedies each role has", async () => {
    const command = 'quorate cluster rollout retry halted';
    await set('stuck', [{ ...halt('tenant'), waitsFor: 'ConfigRolledBack', command }]);
    const listed = async (token: string): Promise<unknown> =>
      (await api.send('GET', 'tenants/acme/clusters?search=halted', { token })).body.items[0].attention;
    const remedies = async (token: string): Promise<unknown> =>
      (await get('halted/explain', token)).body.advice[0].remedies;
    expect(await listed(admin)).toMatchObject({ halted: true, actor: 'tenant' });
    expect(await listed(await api.token('acme', 'guest'))).toBeNull();
    expect(await remedies(admin)).toEqual([
      { kind: 'edit-template', machine: null, refused: null },
      { kind: 'retry', machine: null, refused: null },
    ]);
    const refused = { refused: expect.stringContaining('viewer') };
    expect(await remedies(await api.token('acme', 'viewer'))).toMatchObject([refused, refused]);
    expect(await remedies(staff)).toEqual([]);

    await set('stuck', []);
    await set('conditions', [condition('Aborted')]);
    expect(await listed(admin)).toMatchObject({ cause: 'Aborted', halted: false });
  });

  test.each<[string, string, string, unknown]>([
    ["the tenant's pause", 'FORBIDDEN', 'pause', by],
    ["the tenant's pause of the rollout", 'FORBIDDEN', 'upgrade_hold', { ...by, kind: 'paused' }],
    ["a second halt, which is the tenant's", 'FORBIDDEN', 'stuck', [halt('platform'), halt('tenant')]],
    ['removed APIs that are in use', 'FORBIDDEN', 'conditions', [condition('DroppedApisInUse')]],
    ['a restore', 'RESTORE_RUNNING', 'restore', { ...by, takenAt: by.at }],
    ['no halt', 'NOTHING_TO_RETRY', 'stuck', []],
  ])('is not retried by a platform admin with %s: %s', async (_title, code, column, value) => {
    await set(column, value);
    const { body } = await retry();
    expect([body.code, String(body.help).includes('support open --tenant acme')]).toEqual([
      code,
      code === 'FORBIDDEN',
    ]);
  });

  test("on the tenant's own control plane, and the tenant's events, need a support session", async () => {
    const support = await api.token('platform', 'platform-support');
    const answers = [
      await retry('own'),
      await get('own/explain'),
      await get('own/timeline'),
      await api.send('GET', 'tenants/acme/events', { token: staff }),
      await retry('halted', support),
      await get('halted/timeline', support),
    ];
    for (const { body } of answers) {
      expect(body).toMatchObject({
        code: 'FORBIDDEN',
        help: expect.stringContaining('support open') as string,
      });
    }
  });
});

test('a backup without a reason is refused to an operator, but not to the tenant', async () => {
  const ask = (token: string): Promise<Answered> =>
    api.send('POST', 'tenants/acme/clusters/managed:back-up', { token, body: {} });
  expect([(await ask(staff)).body.code, (await ask(admin)).status]).toEqual(['REASON_REQUIRED', 202]);
});

test("each of an operator's actions is in the tenant's timeline and audit log, with its reason", async () => {
  for (const path of ACTIONS) {
    expect([path, (await post(`managed${path}`)).status < 300]).toEqual([path, true]);
  }
  await get('managed/logs');
  const entries = (await get('managed/timeline', admin)).body.items as { reason: string; message: string }[];
  expect(
    entries
      .filter((one) => one.reason === 'OperatorAction')
      .map(({ message }) => message)
      .reverse(),
  ).toEqual(
    [
      'requested a reboot of cp-1',
      'requested a defragmentation of etcd',
      'requested a backup',
      'requested the replacement of cp-1',
      'paused the cluster',
    ].map((did) => `a platform operator ${did}: ${reason}`),
  );
  const { rows } = await api.sql.query<{ entry: string }>(
    `SELECT concat_ws(' ', action, detail ->> 'reason') AS entry FROM audit_events
     WHERE tenant_id = $1 AND actor LIKE '%platform-admin%' AND outcome = 'allowed' AND object <> 'cluster/halted' ORDER BY seq`,
    [api.tenantIds.acme],
  );
  expect(rows.map(({ entry }) => entry)).toEqual([
    ...['machine.reboot', 'cluster.defragment', 'cluster.back-up', 'machine.remediate', 'cluster.pause'].map(
      (action) => `${action} ${reason}`,
    ),
    'logs.get',
  ]);
});

test('repeating a repair returns its operation, and another is refused while it runs or the cluster is paused', async () => {
  const again = await post('managed/machines/cp-1:reboot');
  expect(
    (await api.send('GET', `tenants/acme/operations/${String(again.body.id)}`, { token: staff })).body.kind,
  ).toBe('repair');
  expect((await post('managed/machines/cp-1:power-cycle')).body.code).toBe('ACTION_PENDING');
  await api.sql.query("UPDATE operations SET state = 'Failed' WHERE kind = 'repair'");
  expect((await post('managed/machines/cp-1:power-cycle')).body.code).toBe('CLUSTER_PAUSED');
});

test("a tenant neither ends nor replaces an operator's pause", async () => {
  const answers = [
    await post('managed:resume', admin),
    await post('managed:resume?dryRun=true', admin),
    await api.send('POST', 'tenants/acme/clusters/managed:pause', { token: admin, body: { reason: 'mine' } }),
  ];
  expect(answers.map(({ body }) => body.code as string)).toEqual(['FORBIDDEN', 'FORBIDDEN', 'FORBIDDEN']);
  const { pause, allowedActions } = (await get('managed', admin)).body;
  expect(pause).toMatchObject({ by: 'a platform operator', reason });
  expect(allowedActions).not.toContain('resume');
});

test("an operator ends an operator's pause, but neither ends nor replaces the tenant's", async () => {
  const send = async (token: string, verb: string, body: object = {}) =>
    (await api.send('POST', `tenants/acme/clusters/managed:${verb}`, { token, body })).status;
  expect([await send(staff, 'pause', { reason }), await send(staff, 'resume')]).toEqual([200, 200]);
  await send(admin, 'pause', { reason: 'a migration' });
  expect([await send(staff, 'pause', { reason }), await send(staff, 'resume')]).toEqual([403, 403]);
});

test("an operator sees the replacements that operators requested, and not the tenant's", async () => {
  await api.sql.query("UPDATE operations SET state = 'Failed', finished_at = now()");
  const started = await post('managed/machines/worker-1:remediate', admin);
  const id = started.body.id as string;
  const read = await api.send('GET', `tenants/acme/operations/${id}`, { token: staff });
  expect([started.status, read.body.code]).toEqual([202, 'OPERATION_NOT_FOUND']);
  const { text, body } = await get('managed/control-plane');
  expect(text).not.toContain(id);
  expect(body.operations).toContainEqual(expect.objectContaining({ kind: 'remediate' }));
});
