/** A fleet upgrade across tenants: what the runner reads of a troubled cluster, and what operators are told. */
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { FleetRepository } from '../../src/modules/fleet/fleet.repository';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import type { GivenStatus } from '../support/a-report';
import { writeReports } from '../support/write-reports';
import type { FailedRelease } from '../../src/domain/planner/model/failed-changes';
import { A_SPEC } from '../support/a-cluster';

const template = (name: string): string =>
  `kind: Cluster\nname: ${name}\nkubernetes: {version: v1.31.1}\ntalos: {version: v1.8.2}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: m}\n`;
const WINDOW = { days: ['mon'], start: '12:00', timeZone: 'UTC', durationSeconds: 3600, excludedDates: [] };

let api: TestApi;
let runner: FleetUpgradeRunner;
let staff: string;
let now: Date;
/** By cluster name, what its machines would show. */
let facts: Record<string, Partial<GivenStatus>>;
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
  facts = {};
  await api.sql.query(`
    DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades;
    UPDATE clusters SET spec = jsonb_set(spec - 'maintenanceWindow', '{talosVersion}', '"1.8.2"'), bootstrapped_at = now(),
      observed_generation = generation, state = 'Ready', conditions = '[]'`);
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
  await writeReports(api, now, facts);
  await runner.poll(now);
}

const change = (name: string, assignment: string, ...values: unknown[]): Promise<unknown> =>
  api.sql.query(`UPDATE clusters SET ${assignment} WHERE name = $1`, [
    name,
    ...values.map((v) => JSON.stringify(v)),
  ]);

/** Writes the status that a reconcile would. */
const report = (name: string, reason: string): Promise<unknown> =>
  change(
    name,
    'observed_generation = generation, conditions = $2',
    ['TalosUpToDate'].map((type) => ({
      type,
      status: 'False',
      reason,
      message: reason,
      lastTransitionTime: now,
    })),
  );

async function rollBack(name: string, owner: 'acme' | 'globex' | 'platform'): Promise<void> {
  await report(name, 'RolledBack');
  facts[name] = { ...facts[name], failedOn: [owner === 'platform' ? 'managed' : 'tenant'] };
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
    const release = { cause, talosVersion, at: now } as FailedRelease;
    facts['bad'] = { stored: { spec: { ...A_SPEC, talosVersion: '1.8.3' }, failedChanges: { release } } };
    await rollBack('bad', 'platform');
    expect([(await read()).state, await begun()]).toEqual([state, clusters]);
  },
);

test.each<[string, () => unknown]>([
  ['is short of machines', () => change('bad', `state = 'Scaling'`)],
  ['was changed by its tenant', () => change('bad', 'generation = generation + 1')],
  ['fails a health check', () => (facts['bad'] = { failsHealthCheck: true })],
  [
    'has an upgraded control plane and a worker that is down',
    () => (facts['bad'] = { remainingWorkers: 'blocked' }),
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

describe('a canary that is done', () => {
  async function finishCanary(): Promise<void> {
    await start({ soakSeconds: 600 });
    await change('bad', 'observed_generation = generation');
    await tick();
  }
  const later = (): Promise<void> => runner.poll(new Date(now.getTime() + 3_600_000));

  test.each([
    [
      'is from before another release found it degraded',
      `UPDATE clusters SET state = 'Degraded' WHERE name = 'bad'`,
    ],
    ['is missing', `UPDATE clusters SET change_report = NULL WHERE name = 'bad'`],
    [
      'is about another platform config',
      `UPDATE clusters SET platform_config_id = 'other' WHERE name = 'bad'`,
    ],
    [
      'is not confirmed by a recent probe',
      `INSERT INTO reconcile_keys (key, tenant_id, due_at)
       SELECT 'cluster:' || id, tenant_id, now() - interval '6 minutes' FROM clusters WHERE name = 'bad'`,
    ],
  ])('opens no further stage while its report %s', async (_, statement) => {
    await finishCanary();
    await api.sql.query(statement);
    await later();
    expect([await begun(), (await read()).message]).toEqual([
      ['bad'],
      'stage 1 of 2: 1 of 4 clusters upgraded; the status of acme/bad is not current',
    ]);
    await api.sql.query('DELETE FROM reconcile_keys; UPDATE clusters SET platform_config_id = NULL');
    await tick(61);
    expect(await begun()).toEqual(ORDER);
  });

  test("holds up nobody while its report lags behind its tenant's changes", async () => {
    await finishCanary();
    await change('bad', 'generation = generation + 1');
    await later();
    expect(await begun()).toEqual(ORDER);
  });
});
