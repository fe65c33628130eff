/** A fleet upgrade across tenants: what the runner reads of a troubled cluster, and what operators are told. */
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { FleetRepository } from '../../src/modules/fleet/fleet.repository';
import { createTestApi, type Answered, type TestApi } from '../support/api';

const template = (name: string): string =>
  `kind: Cluster\nname: ${name}\nkubernetes: {version: v1.31.1}\ntalos: {version: v1.8.2}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: m}\n`;
const WINDOW = { days: ['mon'], start: '12:00', timeZone: 'UTC', durationSeconds: 3600, excludedDates: [] };

let api: TestApi;
let runner: FleetUpgradeRunner;
let staff: string;
let now: Date;
let runId: string;

/** The clusters have unique names. `bad` and `spare` belong to acme, and `good` and `last` to globex. */
const ORDER = ['bad', 'good', 'spare', 'last'];

beforeAll(async () => {
  api = await createTestApi();
  runner = api.app.get(FleetUpgradeRunner);
  staff = await api.token('platform', 'platform-admin');
  for (const [index, name] of ORDER.entries()) {
    const tenant = index % 2 === 0 ? 'acme' : 'globex';
    const sent = { token: await api.token(tenant, 'operator'), body: { template: template(name) } };
    await api.send('POST', `tenants/${tenant}/templates:sync`, sent);
  }
});
afterAll(() => api.close());

beforeEach(async () => {
  now = new Date();
  await api.sql.query(`
    DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades; DELETE FROM machines; DELETE FROM cluster_machines;
    UPDATE clusters SET spec = jsonb_set(spec - 'maintenanceWindow', '{talosVersion}', '"1.8.2"'), bootstrapped_at = now(),
      observed_generation = generation, state = 'Ready', conditions = '[]', stuck = '[]', explain = '{}', health_checks = NULL,
      failed_changes = NULL`);
});

async function start(more: object = {}): Promise<void> {
  const body = { talosVersion: '1.8.3', reason: 'fix', stages: ['1'], ...more };
  runId = (await api.send('POST', 'fleet/upgrades', { token: staff, body })).body.id;
  await api.sql.query(
    `UPDATE fleet_upgrade_clusters SET position = 10 + array_position($1, split_part(name, '/', 2))`,
    [ORDER],
  );
  await tick();
}

async function tick(minutes = 1): Promise<void> {
  now = new Date(now.getTime() + minutes * 60_000);
  await runner.poll(now);
}

const change = (name: string, assignment: string, ...values: unknown[]): Promise<unknown> =>
  api.sql.query(`UPDATE clusters SET ${assignment} WHERE name = $1`, [
    name,
    ...values.map((v) => JSON.stringify(v)),
  ]);

/** Writes the status that a reconcile would. */
const report = (name: string, reason: string, ...others: string[]): Promise<unknown> =>
  change(
    name,
    'observed_generation = generation, conditions = $2',
    ['TalosUpToDate', ...others].map((type) => ({
      type,
      status: 'False',
      reason,
      message: reason,
      lastTransitionTime: now,
    })),
  );

async function rollBack(name: string, owner: 'acme' | 'globex' | 'platform'): Promise<void> {
  await report(name, 'RolledBack');
  await change(name, 'stuck = $2', [{ kind: 'Machine', name: 'w-1', waitsFor: 'RolledBack' }]);
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, hostname)
     SELECT gen_random_uuid(), $2, c.name, '', '', c.id, s.id, 'w-1'
     FROM clusters c JOIN machine_sets s ON s.cluster_id = c.id WHERE c.name = $1`,
    [name, api.tenantIds[owner]],
  );
  await tick();
}

async function begun(): Promise<string[]> {
  const { rows } = await api.sql.query<{ name: string }>(
    `SELECT name FROM clusters WHERE spec ->> 'talosVersion' = '1.8.3' ORDER BY array_position($1, name)`,
    [ORDER],
  );
  return rows.map(({ name }) => name);
}

const read = async (): Promise<Answered['body']> =>
  (await api.send('GET', `fleet/upgrades/${runId}`, { token: staff })).body;

test("a rollback on one tenant's machine lets the next cluster go, and one at a second tenant halts until a resume", async () => {
  await start();
  await rollBack('bad', 'acme');
  expect([(await read()).state, await begun()]).toEqual(['Running', ['bad', 'good']]);
  await rollBack('good', 'globex');
  expect([(await read()).state, await begun()]).toEqual(['Halted', ['bad', 'good']]);
  await api.send('POST', `fleet/upgrades/${runId}:resume`, { token: staff, body: {} });
  await tick();
  await rollBack('spare', 'platform');
  expect([(await read()).state, await begun()]).toEqual(['Halted', ['bad', 'good', 'spare']]);
});

test.each([
  ['tenant', '1.8.3', 'Running', ['bad', 'good']],
  ['platform', '1.8.3', 'Halted', ['bad']],
  ['tenant', '1.8.1', 'Halted', ['bad']],
])(
  "a halt on a managed machine, with the %s's failure of Talos %s on record, leaves the upgrade to 1.8.3 %s",
  async (cause, talosVersion, state, clusters) => {
    await start();
    await change('bad', 'failed_changes = $2', { release: { cause, talosVersion, at: now } });
    await rollBack('bad', 'platform');
    expect([(await read()).state, await begun()]).toEqual([state, clusters]);
  },
);

test.each<[string, () => Promise<unknown>]>([
  ['is short of machines', () => change('bad', `state = 'Scaling'`)],
  ['was changed by its tenant', () => change('bad', 'generation = generation + 1')],
  [
    'fails a health check',
    () =>
      change(
        'bad',
        'explain = $2, health_checks = $3',
        { refused: [{ reason: 'HealthCheckNotPassed' }] },
        { results: [{ state: 'failed' }] },
      ),
  ],
  [
    'has an upgraded control plane and a worker that is down',
    async () => {
      await report('bad', 'Upgrading', 'WorkersReady');
      await api.sql.query(
        `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready, talos_version, kubernetes_version, message, conditions)
         SELECT gen_random_uuid(), tenant_id, id, 'cp', 'cp-1', 'control-plane', true, 'Running', true, '1.8.3', '1.31.1', '', '[]'
         FROM clusters WHERE name = 'bad'`,
      );
    },
  ],
])("a canary that %s gives its place to another tenant's cluster", async (_, trouble) => {
  await start();
  await report('bad', 'Upgrading');
  await tick();
  expect(await begun()).toEqual(['bad']);
  await trouble();
  await tick();
  expect([await begun(), (await read()).message]).toEqual([
    ['bad', 'good'],
    'stage 1 of 2: 0 of 4 clusters upgraded; 1 cluster is parked',
  ]);
});

test('a canary without progress is named, counted and announced once, until it makes progress', async () => {
  const stalled = (): Promise<number> => api.app.get(FleetRepository).stalledUpgrades();
  await start();
  await report('bad', 'Upgrading');
  for (const minutes of [1, 30, 1]) {
    await tick(minutes);
  }
  const { rows } = await api.sql.query(`SELECT message FROM events WHERE reason = 'FleetUpgradeStalled'`);
  expect([await stalled(), rows]).toEqual([
    1,
    [{ message: expect.stringContaining('acme/bad has made no progress') }],
  ]);
  await change('bad', `conditions = '[]'`);
  await tick();
  expect(await stalled()).toBe(0);
});

test('a fleet upgrade that overrides windows continues a half-upgraded cluster, and tells its tenant', async () => {
  await change('bad', `spec = spec || $2`, { talosVersion: '1.8.3', maintenanceWindow: WINDOW });
  await change('bad', 'settled_changes = requested_changes');
  await report('bad', 'OutsideWindow');
  await start({ overridesWindow: true });
  await tick();
  const { rows } = await api.sql.query(
    `SELECT requested_changes > settled_changes AS requested, maintenance #>> '{override,reason}' AS reason FROM clusters WHERE name = 'bad'`,
  );
  expect([rows, await begun()]).toEqual([[{ requested: true, reason: 'fix' }], ['bad']]);
});
