/** The rollout of a conversion, through the API and the job. The reconciler's part is in `test/world` and `test/e2e`. */
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';
import { writeReports } from '../support/write-reports';

const HOUR_MS = 3_600_000;

let api: TestApi;
let operator: string;
let admin: string;
let spec: object;
let now: Date;

const asOperator = (method: 'GET' | 'POST' | 'PUT', path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: operator, body });
const convert = (query = '', terms: object = {}): Promise<Answered> =>
  asOperator('POST', `fleet/conversions${query}`, { reason: 'hardening', ...terms });
const rowsOf = async (text: string): Promise<Answered['body'][]> => (await api.sql.query(text)).rows;
const store = (columns: string): Promise<unknown> => api.sql.query(`UPDATE clusters SET ${columns}`);
const move = async (): Promise<unknown> => (await rowsOf('SELECT move FROM clusters'))[0].move;

beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate('shop') },
  });
  await api.sql.query(`
    INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
    SELECT gen_random_uuid(), p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{}' FROM machine_sets s, providers p;
    INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes,
                              sha256, talos_version, kubernetes_version, verified_at)
    SELECT gen_random_uuid(), tenant_id, id, name, now(), 'schedule', 1, 1, '', '1.8.2', '1.31.1', now() FROM clusters;
    UPDATE clusters SET backup = (
      SELECT jsonb_build_object('failures', 0, 'newest', jsonb_build_object('id', id, 'takenAt', taken_at)) FROM etcd_backups)`);
  await asOperator('POST', 'tenants/platform/providers', { name: 'rack-two' });
  await asOperator('PUT', 'fleet/provider-aliases/default', { provider: 'rack-two' });
  await asOperator('PUT', 'version-policies/tenants/acme', { talosVersions: ['1.8.2', '1.8.3'] });
  spec = (await rowsOf('SELECT spec FROM clusters'))[0].spec;
});
afterAll(() => api.close());

beforeEach(async () => {
  now = new Date();
  await api.sql.query('DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades; DELETE FROM events');
  await api.sql.query(
    `UPDATE clusters SET spec = $1, state = 'Ready', bootstrapped_at = now(), observed_generation = generation,
       move = NULL, pause = NULL, hidden_nodes = false, konnectivity_default = false`,
    [spec],
  );
});

/** Runs the job, and returns the cluster's label and message in the rollout. */
async function advance(id: string, hours = 0): Promise<string> {
  now = new Date(now.getTime() + 20_000 + hours * HOUR_MS);
  await writeReports(api);
  await api.app.get(FleetUpgradeRunner).poll(now);
  const [{ label, message }] = (await asOperator('GET', `fleet/upgrades/${id}/clusters`)).body.items;
  return [label, message].filter(Boolean).join(': ');
}

test.each([
  ['registered nodes', 'konnectivity_default = true', 201],
  ['hidden nodes without konnectivity', 'hidden_nodes = true', 201],
  [
    'hidden nodes and a template that turns konnectivity off',
    `hidden_nodes = true, konnectivity_default = true, spec = jsonb_set(spec, '{features,konnectivity}', 'false')`,
    201,
  ],
  ['hidden nodes with konnectivity', 'hidden_nodes = true, konnectivity_default = true', 409],
])('with a cluster that has %s (%s), the start answers %i', async (_, columns, status) => {
  await store(columns);
  expect((await convert()).status).toBe(status);
});

test('a cluster gets its move at its own provider when its window opens, and is done once it is not exposed', async () => {
  const start = new Date(now.getTime() + 6 * HOUR_MS).toISOString().slice(11, 16);
  const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
  const maintenanceWindow = { days, start, timeZone: 'UTC', durationSeconds: 7200, excludedDates: [] };
  await api.sql.query('UPDATE clusters SET spec = spec || $1', [{ maintenanceWindow }]);
  const { id, kind } = (await convert()).body;
  expect(kind).toBe('conversion');
  expect(await advance(id)).toMatch(/^Waiting/);
  expect(await move()).toBeNull();
  expect(await rowsOf(`SELECT message FROM events WHERE reason = 'UpgradePlanned'`)).toEqual([
    { message: expect.stringContaining('The new machines are not Nodes') },
  ]);

  expect(await advance(id, 6)).toBe('Converting');
  expect(await move()).toMatchObject({ converts: true, to: HIDDEN_PROVIDER, overridesWindow: false });

  await store(`hidden_nodes = true, konnectivity_default = true, move = move || '{"state": "done"}'`);
  expect(await advance(id)).toBe('Converted');
  expect(await rowsOf(`SELECT message, topic FROM events WHERE reason = 'FleetUpgradeSucceeded'`)).toEqual([
    {
      message: expect.stringMatching(/^conversion \S+ to hidden nodes: 1 of 1 cluster/),
      topic: 'conversion',
    },
  ]);
});

test('a move that halts fails the cluster, and the next conversion tries it again', async () => {
  const { id } = (await convert()).body;
  await advance(id);
  await store(`move = move || '{"state": "halted", "message": "no agent"}'`);
  expect(await advance(id)).toBe('Failed: no agent');
  await asOperator('POST', `fleet/upgrades/${id}:abort`);
  await advance(id);
  expect(await advance((await convert()).body.id)).toBe('Converting');
  expect(await move()).toMatchObject({ state: 'waiting' });
});

const WITHOUT_BACKUPS = `spec = jsonb_set(spec, '{features,backupIntervalSeconds}', '0')`;

test.each(['', '?dryRun=true'])(
  'a conversion%s that would skip every cluster is refused with the reason',
  async (query) => {
    await store(WITHOUT_BACKUPS);
    expect((await convert(query)).body).toMatchObject({
      code: 'FLEET_UPGRADE_REFUSED',
      detail: expect.stringMatching(/skips 1 cluster \(acme\/shop\): .* backups off$/),
      help: expect.stringContaining('turn backups on'),
    });
    expect(await rowsOf('SELECT id FROM fleet_upgrades')).toEqual([]);
  },
);

test('a conversion of tenants without an exposed cluster names them, because others may have one', async () => {
  expect((await convert('', { tenants: ['globex'] })).body).toMatchObject({
    code: 'FLEET_UPGRADE_EMPTY',
    detail: 'no running cluster of globex is exposed',
  });
});

test('a second conversion is refused, as its preview warns, and an upgrade is not', async () => {
  expect((await convert('?dryRun=true')).body.warnings).toEqual([]);
  await convert();
  expect((await convert('?dryRun=true')).body.warnings).toMatchObject([{ code: 'FLEET_UPGRADE_OPEN' }]);
  expect((await convert()).body).toMatchObject({ code: 'FLEET_UPGRADE_OPEN' });
  const upgrade = { talosVersion: '1.8.3', reason: 'a fix' };
  expect((await asOperator('POST', 'fleet/upgrades?dryRun=true', upgrade)).body).toMatchObject({
    warnings: [],
  });
  expect((await asOperator('POST', 'fleet/upgrades', upgrade)).status).toBe(201);
});

test("a drain takes the place of a conversion's move, and a conversion waits for a drain's", async () => {
  const first = (await convert()).body.id;
  await advance(first);
  const drain = await asOperator('POST', `fleet/providers/${HIDDEN_PROVIDER}:drain`, {
    to: 'rack-two',
    reason: 'old',
  });
  expect(await advance(drain.body.id)).toBe('Moving');
  expect(await advance(first)).toMatch(/^Skipped: a move has taken its place/);
  await advance(first);
  expect(await advance((await convert()).body.id)).toBe(
    'Waiting: its move to another provider has not finished',
  );
  expect(await move()).toMatchObject({ to: 'rack-two' });
});

// This test comes last, because it adds a second cluster.
test('beside another cluster, one machine without backups is named in the preview, skipped, and counted', async () => {
  await store(WITHOUT_BACKUPS);
  await api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate('blog') },
  });
  await store('bootstrapped_at = now()');
  expect((await convert('?dryRun=true')).body.consequences).toContainEqual({
    what: expect.stringMatching(/^skips 1 cluster \(acme\/shop\): .* backups off$/),
    destructive: false,
  });
  const { id } = (await convert()).body;
  await store(`hidden_nodes = name = 'blog', konnectivity_default = name = 'blog'`);
  await advance(id);
  expect((await asOperator('GET', `fleet/upgrades/${id}`)).body).toMatchObject({
    state: 'Succeeded',
    message: '1 of 2 clusters converted, 1 skipped (no backup: 1)',
  });
  expect(
    await rowsOf(
      `SELECT c.name, e.reason FROM events e JOIN clusters c ON c.id = e.cluster_id WHERE e.reason LIKE 'Upgrade%'`,
    ),
  ).toEqual([{ name: 'shop', reason: 'UpgradeSkipped' }]);
});
