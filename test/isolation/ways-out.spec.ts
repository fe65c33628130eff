/** Who may override a power cycle or restore a tenant's cluster, and what that records. The probes are given. */
import type { AccessRole } from '../../src/domain/access/roles';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { ClusterInspector } from '../../src/modules/clusters/ports/cluster-inspector';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { newId } from '../../src/platform/ids';
import type { SnapshotBuilder } from '../support/a-cluster';
import { ago, failing, living, word } from '../support/a-running-control-plane';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { beginRestore } from '../../src/database/statements/write-restore';

const reason = 'ticket 7';
const newest = newId();
const older = newId();
const backup = { failures: 0, newest: { id: newest, takenAt: ago(60_000) } };
let api: TestApi;
let staff: string;
let admin: string;
let probed: SnapshotBuilder;

beforeAll(async () => {
  api = await createTestApi();
  staff = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate('demo') },
  });
  const webhook = { name: 'pager', url: 'https://ops.example.com/quorate' };
  await api.send('POST', 'tenants/acme/webhooks', { token: admin, body: webhook });
  for (const name of ['a', 'b', 'c']) {
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
       SELECT $1, tenant_id, id, 'control-planes', $2, 'control-plane', true, 'Running', true FROM clusters`,
      [newId(), name],
    );
  }
  await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
     SELECT unnest($1::uuid[]), tenant_id, id, name, '2026-01-01T00:30:00Z', 'schedule', 544, 200, 'ab', '1.8.2', '1.31.1', now() FROM clusters`,
    [[newest, older]],
  );
  api.app.get(ClusterInspector).inspect = () =>
    Promise.resolve({ snapshot: probed.build(), providers: new Map() });
});
afterAll(() => api.close());
beforeEach(() =>
  api.sql.query(`
    UPDATE clusters SET bootstrapped_at = now(), managed = true, restore = NULL, pause = NULL, delete_requested_at = NULL;
    UPDATE operations SET state = 'Failed', finished_at = now();
    UPDATE tenants SET suspension = NULL;
    DELETE FROM machine_marks`),
);

const post = (path: string, body: object, token = staff): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/demo${path}`, { token, body: { reason, ...body } });
const outcomeOf = ({ status, body }: Answered): unknown => (status < 300 ? status : body.code);
const override = (token = staff, machine = 'c', name = 'demo'): Promise<Answered> =>
  post(`/machines/${machine}:power-cycle`, { override: name }, token);
const restore = (token = staff, id = newest): Promise<Answered> => post(':restore', { backup: id }, token);
const plane = async (token = staff): Promise<Answered['body']> =>
  (await api.send('GET', 'tenants/acme/clusters/demo/control-plane', { token })).body;
const column = async (text: string): Promise<unknown[]> =>
  (await api.sql.query<Record<string, unknown>>(text)).rows.flatMap((row) => Object.values(row));
const hung = (): SnapshotBuilder => failing('bc', 'hung').with({ backup });
const destroyed = (): SnapshotBuilder => failing('bc', 'gone').with({ backup });

test('an override shows its risk first, and is then recorded for the planner, the audit log and the tenant', async () => {
  probed = hung();
  expect((await plane()).waysOut[1]).toMatchObject({
    action: 'override-power-cycle',
    command: 'quorate cluster platform power-cycle demo c --tenant acme --reason WHY --override',
  });
  const plain = await post('/machines/c:power-cycle?dryRun=true', {});
  expect(plain.body.blocked).toMatchObject({ reason: 'QuorumAtRisk', overridable: true });
  const risk = await post('/machines/c:power-cycle?dryRun=true', { override: 'demo' });
  expect(risk.text).toContain('the Kubernetes API may be down until c is back');
  expect(await column('SELECT kind FROM machine_marks')).toEqual([]);

  const first = await override();
  const again = await override();
  expect([first.status, again.body.id]).toEqual([202, first.body.id]);
  expect(await column('SELECT is_override FROM machine_marks')).toEqual([true]);
  expect(
    await column("SELECT detail ->> 'overrode' FROM audit_events WHERE action = 'machine.power-cycle'"),
  ).toEqual(['QuorumAtRisk', 'QuorumAtRisk']); // in the tenant's log and the platform's
  expect(await column("SELECT message FROM events WHERE reason = 'OperatorAction'")).toEqual([
    expect.stringMatching(
      /power cycle of c, and accepted that it may interrupt the Kubernetes API: ticket 7$/,
    ),
  ]);
});

test('an override that no check needs is an ordinary request, so it accepts no later risk', async () => {
  probed = failing('c', 'hung');
  expect((await override()).status).toBe(202);
  expect(await column('SELECT is_override FROM machine_marks')).toEqual([null]);
});

test('an override is refused with another name, and for a machine that responds', async () => {
  probed = hung().marked('a', { power: {} });
  const answers = [await override(staff, 'c', 'shop'), await override(staff, 'a')];
  expect(answers.map(outcomeOf)).toEqual(['REQUEST_INVALID', 'ACTION_REFUSED']);
  expect(await column('SELECT kind FROM machine_marks')).toEqual([]);
});

test("an operator's restore says what is lost, is in both audit logs, and notifies the tenant", async () => {
  probed = destroyed();
  expect((await plane()).waysOut).toMatchObject([{ action: 'restore', backup: newest }]);
  const preview = await post(':restore?dryRun=true', { backup: newest });
  expect(preview.text).toMatch(/changes to Kubernetes objects from 2026-01-01T00:30:00Z .* are lost/);
  expect(await column('SELECT restore FROM clusters')).toEqual([null]);

  const { status, body } = await restore();
  const followed = await api.send('GET', `tenants/acme/operations/${String(body.id)}`, { token: staff });
  expect([status, followed.status]).toEqual([202, 200]);
  expect(await column("SELECT restore -> 'onlyIfDown' FROM clusters")).toEqual([true]);
  expect(
    await column(
      `SELECT concat_ws(' ', t.name, split_part(actor, ':', 1), object, detail ->> 'reason') FROM audit_events a
       JOIN tenants t ON t.id = a.tenant_id WHERE action = 'cluster.restore' ORDER BY 1`,
    ),
  ).toEqual(['acme platform cluster/demo ticket 7', 'platform platform tenant/acme/cluster/demo ticket 7']);
  await api.publish();
  await queueNotifications(new NotificationRepository(api.app.get(SystemPrisma)));
  expect(await column('SELECT notification FROM webhook_deliveries')).toMatchObject([
    { type: 'cluster.restore_requested', data: { detail: expect.stringContaining(reason) as string } },
  ]);
});

test("an operator cannot restore a cluster that serves, another backup or without a reason, but the tenant's restore is unconditional", async () => {
  probed = destroyed();
  const refused = [
    await restore(staff, older),
    await post(':restore', { backup: newest, reason: undefined }),
  ];
  for (probed of [hung(), living(3).with({ backup })]) {
    refused.push(await restore());
  }
  expect(refused.map(outcomeOf)).toEqual([
    'RESTORE_REFUSED',
    'REQUEST_INVALID',
    'RESTORE_REFUSED',
    'RESTORE_REFUSED',
  ]);
  const { body } = await restore(admin, older);
  expect(await column("SELECT restore ? 'onlyIfDown' FROM clusters")).toEqual([false]);
  const followed = await api.send('GET', `tenants/acme/operations/${String(body.id)}`, { token: staff });
  expect(followed.body.code).toBe('OPERATION_NOT_FOUND');
});

async function both(token = staff, hold: object = {}): Promise<unknown[]> {
  probed = hung().with(hold);
  const first = await override(token);
  probed = destroyed().with(hold);
  return [first, await restore(token)].map(outcomeOf);
}

const stored = `'${JSON.stringify(word)}'`;
test.each<[string, string, object, unknown[]]>([
  ['a suspended tenant', `UPDATE tenants SET suspension = ${stored} WHERE name = 'acme'`, {}, [202, 202]],
  [
    'a paused cluster',
    `UPDATE clusters SET pause = ${stored}`,
    { pause: word },
    ['CLUSTER_PAUSED', 'CLUSTER_PAUSED'],
  ],
  ['a frozen installation', '', { freeze: word }, ['ACTION_REFUSED', 'RESTORE_REFUSED']],
  [
    'a restored platform',
    '',
    { recovery: { at: word.at, backupAt: word.at } },
    ['ACTION_REFUSED', 'RESTORE_REFUSED'],
  ],
  [
    'a deleted cluster',
    'UPDATE clusters SET delete_requested_at = now()',
    {},
    ['CLUSTER_DELETING', 'CLUSTER_DELETING'],
  ],
  ["the tenant's own control plane", 'UPDATE clusters SET managed = false', {}, ['FORBIDDEN', 'FORBIDDEN']],
])(
  "an operator's override and restore are answered correctly for %s",
  async (_title, change, hold, expected) => {
    await api.sql.query(change);
    expect(await both(staff, hold)).toEqual(expected);
  },
);

test.each<['platform' | 'acme' | 'globex', AccessRole, string]>([
  ['platform', 'platform-support', 'FORBIDDEN'],
  ['platform', 'platform-auditor', 'FORBIDDEN'],
  ['acme', 'viewer', 'FORBIDDEN'],
  ['globex', 'admin', 'TENANT_NOT_FOUND'],
])('in %s, the role %s can neither override nor restore: %s', async (tenant, role, code) => {
  expect(await both(await api.token(tenant, role))).toEqual([code, code]);
});

test('platform support is advised no action', async () => {
  probed = hung();
  const { waysOut, machines } = await plane(await api.token('platform', 'platform-support'));
  expect([waysOut, (machines as { mayOverride: boolean }[]).some((one) => one.mayOverride)]).toEqual([
    [],
    false,
  ]);
});

test('each role reads advice for itself in the list of stuck objects', async () => {
  const item = {
    kind: 'Cluster',
    name: 'demo',
    cause: 'Restore',
    waitsFor: 'Restore',
    since: word.at,
    message: '',
    forceable: false,
    actor: 'tenant',
  };
  const action = 'quorate backup restore demo b1';
  const stuck = [
    { ...item, action, operatorAction: 'quorate cluster platform restore demo --tenant TENANT' },
    { ...item, action, command: action },
  ];
  await api.sql.query('UPDATE clusters SET stuck = $1', [JSON.stringify(stuck)]);
  const read = async (path: string, token: string): Promise<string[]> =>
    ((await api.send('GET', path, { token })).body.items as { action: string }[]).map((one) => one.action);
  expect(await read('tenants/acme/stuck', admin)).toEqual([action, action]);
  expect(await read('tenants/acme/stuck', await api.token('acme', 'viewer'))).toContain(
    `This needs a member who can change the cluster. ${action}`,
  );
  expect(await read('stuck', staff)).toEqual([
    'quorate cluster platform restore demo --tenant acme',
    `The tenant must act, and has this advice: ${action}`,
  ]);
  await api.sql.query(`UPDATE tenants SET suspension = ${stored} WHERE name = 'acme'`);
  const ofSuspended = `The tenant cannot act until its suspension is lifted. It has this advice: ${action}`;
  expect(await read('stuck', staff)).toContain(ofSuspended);
});

describe('the cancellation of a restore', () => {
  const cancel = (token: string): Promise<Answered> => post(':cancel-restore', {}, token);
  const stored = (): Promise<unknown[]> => column('SELECT restore FROM clusters');
  const change = (fields: object): Promise<unknown> =>
    api.sql.query('UPDATE clusters SET restore = restore || $1', [JSON.stringify(fields)]);

  test("fails the restore's operation, is audited, and makes room for another restore", async () => {
    const { body } = await restore(admin, older);
    const cluster = await api.send('GET', 'tenants/acme/clusters/demo', { token: admin });
    expect(cluster.body.allowedActions).toContain('cancel-restore');
    expect([outcomeOf(await cancel(admin)), await stored()]).toEqual([200, [null]]);
    const operation = await api.send('GET', `tenants/acme/operations/${String(body.id)}`, { token: admin });
    expect(operation.body).toMatchObject({ state: 'Failed', error: { code: 'RESTORE_CANCELLED' } });
    expect(await column("SELECT detail FROM audit_events WHERE action = 'cluster.cancel-restore'")).toEqual([
      { backup: older, reason },
    ]);
    expect([await cancel(admin), await restore(admin)].map(outcomeOf)).toEqual(['NOTHING_TO_CANCEL', 202]);
  });

  test('works for an operator who is limited to the cluster', async () => {
    const body = { name: 'only-demo', role: 'operator', clusters: ['demo'] };
    const { token } = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body;
    await restore(admin);
    expect([outcomeOf(await cancel(token)), await stored()]).toEqual([200, [null]]);
  });

  test("is not for a viewer, and a platform admin cancels only an operator's restore", async () => {
    await restore(admin);
    const refused = [await cancel(await api.token('acme', 'viewer')), await cancel(staff)];
    await change({ onlyIfDown: true });
    expect([...refused, await cancel(staff)].map(outcomeOf)).toEqual(['FORBIDDEN', 'FORBIDDEN', 200]);
  });

  test('works for a paused cluster of a suspended tenant', async () => {
    await restore(admin);
    await api.sql.query('UPDATE clusters SET pause = $1', [JSON.stringify(word)]);
    await api.sql.query("UPDATE tenants SET suspension = $1 WHERE name = 'acme'", [JSON.stringify(word)]);
    expect(outcomeOf(await cancel(admin))).toBe(200);
  });

  test('resumes the rebuild that the restore replaced, which cannot be cancelled', async () => {
    await restore(admin);
    await change({ by: 'platform', replaces: 'lost' });
    const rebuild = await stored();
    await restore(admin, older);
    expect([await cancel(admin), await cancel(admin)].map(outcomeOf)).toEqual([200, 'NOTHING_TO_CANCEL']);
    expect(await stored()).toEqual(rebuild);
  });

  test('and the start of the wipe exclude each other', async () => {
    const prisma = api.app.get(SystemPrisma);
    const plan = async (): Promise<() => Promise<void>> => {
      await restore(admin);
      const [id] = await column('SELECT id FROM clusters');
      const rows = rowsOf((await readClusterRecords(prisma, String(id)))!);
      return () => prisma.$transaction((tx) => beginRestore(tx, rows, new Date(), []));
    };
    const tooLate = await plan();
    expect(outcomeOf(await cancel(admin))).toBe(200);
    await expect(tooLate()).rejects.toMatchObject({ kind: 'stale' });
    expect(await column('SELECT bootstrapped_at IS NOT NULL FROM clusters')).toEqual([true]);

    const inTime = await plan();
    await inTime();
    expect(outcomeOf(await cancel(admin))).toBe('NOTHING_TO_CANCEL');
  });
});

test.each([
  ['a rebuild', '2026-01-01T00:00:00Z', true],
  ['the creation of a copy', '2026-01-01T00:40:00Z', false],
])(
  'after %s of a cluster created at %s, an operator is told of lost writes: %s',
  async (_, createdAt, isTold) => {
    probed = hung();
    const [from, until, endedAt] = ['00:30', '00:45', '00:50'].map((time) => `2026-01-01T${time}:00.000Z`);
    const lastRestore = { from, until, endedAt };
    await api.sql.query('UPDATE clusters SET created_at = $1, backup = $2', [
      createdAt,
      { ...backup, lastRestore },
    ]);
    expect((await plane())['explain']).toMatchObject({ lostWrites: isTold ? lastRestore : null });
  },
);

test("a machine's probe time is that of the latest idle probe, unless it is gone or has newer facts", async () => {
  const ids = await column('SELECT id FROM cluster_machines ORDER BY name');
  const [old, idle, fresh] = ['00:10', '00:22', '00:23'].map((time) => `2026-01-01T${time}:00.000Z`);
  const seen = (index: number, at = ''): object => ({ requestId: ids[index], factsAt: new Date(at) });
  probed = hung()
    .marked('a', seen(0, old))
    .marked('b', seen(1, fresh))
    .marked('c', { ...seen(2, old), gone: true });
  await api.sql.query(
    `INSERT INTO reconcile_keys (key, tenant_id, probed_at) SELECT 'cluster:' || id, tenant_id, $1 FROM clusters
     ON CONFLICT (key) DO UPDATE SET probed_at = $1`,
    [idle],
  );
  expect((await plane())['machines']).toMatchObject([idle, fresh, old].map((probedAt) => ({ probedAt })));
});
