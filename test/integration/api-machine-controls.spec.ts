/** Who may lock, protect or replace a cluster's machine. */
import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import type { Answered, TestApi } from '../support/api';

let api: TestApi;
let operator: string;
let sync: AcmeApi['sync'];
let get: AcmeApi['get'];
beforeAll(async () => {
  ({ api, operator, sync, get } = await startAcmeApi());
});
afterAll(() => api.close());

test('only the owner of a machine can lock, keep or replace it', async () => {
  const cluster = (await sync(managed('marked'))).body.cluster as string;
  const { id } = (await get(`clusters/${cluster}`)).body;
  for (const [name, role, isManaged] of [
    ['cp', 'control-plane', true],
    ['w', 'worker', false],
    ['x', 'worker', false],
  ]) {
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES (gen_random_uuid(), $1, $2, 's', $3, $4, $5, 'Running', true)`,
      [api.tenantIds.acme, id, name, role, isManaged],
    );
  }
  await api.sql.query(
    `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
         SELECT id, tenant_id, cluster_id, id, id, name, '{}' FROM cluster_machines WHERE cluster_id = $1`,
    [id],
  );
  const staff = await api.token('platform', 'platform-admin');
  const ask = (machine: string, verb: string, token = operator): Promise<Answered> =>
    api.send('POST', `tenants/acme/clusters/marked/machines/${machine}:${verb}`, {
      token,
      body: verb.startsWith('un') ? {} : { reason: 'disk' },
    });
  const codeOf = async (...asked: Parameters<typeof ask>): Promise<unknown> =>
    (await ask(...asked)).body.code;
  expect((await ask('w', 'lock')).body.marks).toEqual([
    {
      kind: 'lock',
      by: expect.stringMatching(/^token:operator/),
      at: expect.any(String),
      reason: 'disk',
    },
  ]);
  await ask('w', 'lock');
  // A sync removes only what an earlier template set.
  await sync(managed('marked', 'labels:\n  a: b\n'));
  expect(
    (await get('clusters/marked/machines')).body.items.map((m: { marks: object[] }) => m.marks.length),
  ).toEqual([0, 1, 0]);
  expect((await ask('w', 'unlock')).body.marks).toEqual([]);
  expect([
    await codeOf('none', 'lock'),
    await codeOf('cp', 'lock'),
    await codeOf('cp', 'keep'),
    await codeOf('cp', 'remediate'),
    await codeOf('w', 'keep', staff),
    await codeOf('w', 'lock', staff),
  ]).toEqual([
    'CLUSTER_MACHINE_NOT_FOUND',
    'MANAGED_RESOURCE',
    'MANAGED_RESOURCE',
    'MANAGED_RESOURCE',
    'FORBIDDEN',
    'FORBIDDEN',
  ]);
  // The tenant is not told which platform operator it was.
  expect((await ask('cp', 'keep', staff)).body.marks).toMatchObject([{ kind: 'keep', by: 'the platform' }]);
  const foreseen = await ask('w', 'remediate?dryRun=true');
  // No worker has probed these machines.
  expect([foreseen.status, foreseen.body.consequences]).toEqual([
    200,
    [{ what: expect.stringContaining('currently blocked: '), destructive: false }],
  ]);
  const asked = await ask('w', 'remediate');
  expect(asked.body).toMatchObject({ kind: 'remediate', state: 'Pending', cluster: 'marked' });
  expect((await ask('w', 'remediate')).body.id).toBe(asked.body.id);
  expect(await codeOf('x', 'remediate')).toBe('REPLACEMENT_PENDING');
  // It goes on beside the operation of the template.
  const states = async (): Promise<unknown> =>
    (await get('operations?cluster=marked')).body.items.map((o: { kind: string; state: string }) => [
      o.kind,
      o.state,
    ]);
  await sync(managed('marked', 'labels:\n  a: c\n'));
  expect(await states()).toEqual([
    ['update', 'Pending'],
    ['remediate', 'Pending'],
    ['update', 'Superseded'],
    ['create', 'Superseded'],
  ]);
  const trail = await api.sql.query(
    `SELECT action, object FROM audit_events WHERE action LIKE 'machine.%' AND object LIKE 'cluster/%' ORDER BY seq`,
  );
  expect(trail.rows.map(({ action, object }) => `${action} ${object}`)).toEqual([
    'machine.lock cluster/marked/machine/w',
    'machine.unlock cluster/marked/machine/w',
    'machine.keep cluster/marked/machine/cp',
    'machine.remediate cluster/marked/machine/w',
  ]);

  // The operation waits for all machines, so one that is not ready waits only until the removal of w begins.
  await api.sql.query(`UPDATE cluster_machines SET ready = false WHERE name = 'x'`);
  expect(await codeOf('x', 'remediate')).toBe('REPLACEMENT_PENDING');
  await api.sql.query(`UPDATE cluster_machines SET state = 'Deleting' WHERE name = 'w'`);
  await api.sql.query(`UPDATE cluster_machines SET ready = true WHERE name = 'x'`);
  expect(await codeOf('x', 'remediate')).toBe('REPLACEMENT_PENDING');
  await api.sql.query(`UPDATE cluster_machines SET ready = false WHERE name = 'x'`);
  expect((await ask('x', 'remediate?dryRun=true')).status).toBe(200);
  expect((await ask('x', 'remediate')).body).toMatchObject({ kind: 'remediate', state: 'Pending' });
  expect((await get(`operations/${asked.body.id as string}`)).body).toMatchObject({
    state: 'Superseded',
    message: 'superseded by the replacement of another machine',
  });
});
