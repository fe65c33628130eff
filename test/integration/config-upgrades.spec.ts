/** Staged rollouts of the platform's config: who gets a changed MANAGED_CONFIG_PATCH, and when. */
import { WEEKDAYS } from '../../src/domain/clusters/maintenance-window';
import { operatorPatch } from '../../src/domain/platform-config/operator-patch';
import { NEWEST_PLATFORM_REVISION } from '../../src/domain/platform-config/platform-config';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { StoredPlatformConfigs } from '../../src/infrastructure/prisma/secrets/stored-platform-configs';
import { ConfigUpgrades } from '../../src/modules/fleet-upgrades/config-upgrades';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { FleetRepository } from '../../src/modules/fleet/fleet.repository';
import type { MoveView } from '../../src/domain/planner/model/move-view';
import { configFeaturesOf } from '../../src/domain/templates/config-features';
import type { ClusterRow } from '../../src/reconcile/cluster/cluster-rows';
import { withPlatformConfig } from '../../src/reconcile/cluster/config/with-platform-config';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { A_SPEC, T0 } from '../support/a-cluster';
import { clusterRows } from '../support/cluster-rows';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { NOT_PROBED } from '../../src/domain/planner/model/verdict';
import { keepGoodPatches } from '../../src/database/statements/write-cluster-parts';
import type { GivenStatus } from '../support/a-report';
import { writeReports } from '../support/write-reports';

const MINUTE = 60_000;
const HOLD = JSON.stringify({ by: 'ann', at: new Date(), reason: 'sale' });
const CLOSED_WINDOW = JSON.stringify({
  days: [WEEKDAYS[(new Date().getUTCDay() + 3) % 7]],
  start: '12:00',
  timeZone: 'UTC',
  durationSeconds: 3600,
  excludedDates: [],
});

let api: TestApi;
let runner: FleetUpgradeRunner;
let upgrades: ConfigUpgrades;
let configs: StoredPlatformConfigs;
let staff: string;
let now: Date;
/** By cluster name, what its machines would show. */
let facts: Record<string, Partial<GivenStatus>>;
/** The clusters in rollout order. */
let a = '';
let b = '';
let c = '';

beforeAll(async () => {
  api = await createTestApi();
  runner = api.app.get(FleetUpgradeRunner);
  upgrades = api.app.get(ConfigUpgrades);
  staff = await api.token('platform', 'platform-admin');
  const token = await api.token('acme', 'operator');
  for (const name of ['one', 'two', 'three']) {
    await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managedTemplate(name) },
    });
  }
  const { rows } = await api.sql.query<{ name: string }>('SELECT name FROM clusters ORDER BY md5(id::text)');
  [a = '', b = '', c = ''] = rows.map(({ name }) => name);
});
afterAll(() => api.close());

/** Each test starts with three clusters of the previous release, which had the patch `old`. */
beforeEach(async () => {
  now = new Date();
  facts = {};
  await api.sql.query(`
    TRUNCATE fleet_upgrades, fleet_upgrade_clusters, platform_configs, platform_freezes;
    UPDATE tenants SET suspension = NULL;
    UPDATE clusters SET platform_config_id = NULL, pause = NULL, restore = NULL, delete_requested_at = NULL,
      upgrade_retried_at = NULL, hidden_nodes = false, bootstrapped_at = now(),
      spec = spec - 'maintenanceWindow', verdict = NULL`);
  await report([a, b, c]);
  await startWorker('old');
});

async function startWorker(mark: string, startedAt = new Date(now.getTime() + 1)): Promise<void> {
  const patch = operatorPatch(`machine: {env: {TOKEN: secret-${mark}}}`);
  configs = new StoredPlatformConfigs(
    api.app.get(SystemPrisma),
    api.app.get(SecretRepository),
    patch,
    startedAt,
  );
  await configs.declare();
  await tick();
}

/** Runs both jobs, a while later. */
async function tick(minutes = 1): Promise<void> {
  now = new Date(now.getTime() + minutes * MINUTE);
  await upgrades.plan(now);
  await writeReports(api, now, facts);
  await runner.poll(now);
}

/** Writes the status that a reconcile would. */
async function report(names: string[], reason = 'AllApplied', state = 'Ready'): Promise<void> {
  const condition = (type: string, isTrue: boolean): object => ({
    type,
    status: isTrue ? 'True' : 'False',
    reason,
    message: reason,
    lastTransitionTime: now,
  });
  const conditions = [
    condition('Ready', state === 'Ready'),
    condition('ConfigUpToDate', reason === 'AllApplied'),
  ];
  await api.sql.query(
    `UPDATE clusters SET observed_generation = generation, observed_platform_config_id = platform_config_id,
       state = $2, conditions = $3 WHERE name = ANY ($1)`,
    [names, state, JSON.stringify(conditions)],
  );
}

const change = (name: string, assignment: string, ...values: string[]): Promise<unknown> =>
  api.sql.query(`UPDATE clusters SET ${assignment} WHERE name = $1`, [name, ...values]);

const markOf = async (id: string | undefined): Promise<string | undefined> =>
  /secret-(\w+)/.exec((await configs.read(id)).operatorPatch?.content ?? '')?.[1];

/** The patches of the three clusters. */
async function patches(): Promise<string> {
  const { rows } = await api.sql.query<{ id: string | null }>(
    'SELECT platform_config_id AS id FROM clusters ORDER BY md5(id::text)',
  );
  return (await Promise.all(rows.map(({ id }) => markOf(id ?? undefined)))).join(' ');
}

/** The patch that a new cluster would get. */
async function newest(): Promise<string | undefined> {
  const { rows } = await api.sql.query<{ id: string; tenantId: string; config: string | null }>(
    'SELECT id, tenant_id AS "tenantId", platform_config_id AS config FROM clusters WHERE name = $1',
    [c],
  );
  const [{ id, tenantId, config }] = rows as [(typeof rows)[number]];
  const assigned = await configs.assignNewest({ id, tenantId, platformConfigId: config ?? undefined }, now);
  await api.sql.query('UPDATE clusters SET platform_config_id = $2 WHERE id = $1', [id, config]);
  return markOf(assigned);
}

interface Run {
  readonly id: string;
  readonly state: string;
  readonly message: string;
}
const runs = async (): Promise<Run[]> =>
  (await api.send('GET', 'fleet/upgrades', { token: staff })).body.items as Run[];

async function turn(action: string): Promise<void> {
  const [run] = await runs();
  const { status } = await api.send('POST', `fleet/upgrades/${run?.id}:${action}`, {
    token: staff,
    body: {},
  });
  expect(status).toBe(200);
}

async function halt(): Promise<void> {
  await startWorker('bad');
  await report([a], 'ConfigRolledBack');
  await tick();
  await report([a]);
  await tick();
}

test('a fix for hidden control planes starts no rollout among registered ones, and goes to a hidden one', async () => {
  expect(await runs()).toEqual([]);
  await change(b, 'hidden_nodes = true');
  await tick();
  const { rows } = await api.sql.query('SELECT name FROM clusters WHERE platform_config_id IS NOT NULL');
  expect(rows).toEqual([{ name: b }]);
});

test("a cluster's applied patches become its last good ones before it gets a changed patch", async () => {
  await api.sql.query(`UPDATE clusters SET good_patches = '[{"name": "removed long ago"}]'`);
  await startWorker('new');
  const { rows } = await api.sql.query(`SELECT name FROM clusters WHERE good_patches = '[]'`);
  expect(rows).toEqual([{ name: a }]);
});

test.each([
  ['VersionAhead', true, 1],
  ['RolledBack', true, 1],
  ['RolledBack', false, 0],
  ['Upgrading', true, 0],
])(
  'while the Talos upgrade is %s (marked by 0.9.0: %s), the applied patches of %i cluster become the last good ones',
  async (reason, isMarked, count) => {
    await api.sql.query('UPDATE clusters SET takes_back_since = $1', [isMarked ? now : null]);
    const condition = {
      type: 'TalosUpToDate',
      status: 'False',
      reason,
      message: reason,
      lastTransitionTime: now,
    };
    await api.sql.query(
      `UPDATE clusters SET good_patches = '[{"name": "removed long ago"}]', conditions = conditions || $1`,
      [JSON.stringify([condition])],
    );
    const { rows } = await api.sql.query('SELECT id FROM clusters WHERE name = $1', [a]);
    await keepGoodPatches(api.app.get(SystemPrisma), rows[0].id);
    expect((await api.sql.query(`SELECT FROM clusters WHERE good_patches = '[]'`)).rowCount).toBe(count);
  },
);

test.each([
  ['last good ones stay', '[{"name": "good"}]', [{ name: 'good' }]],
  ['first ones are saved', null, []],
])('while no control-plane machine has a config, the %s', async (_, before, after) => {
  const conditions = [{ type: 'ConfigUpToDate', status: 'True', reason: 'NoControlPlane' }];
  const { rows } = await api.sql.query(
    'UPDATE clusters SET good_patches = $2, conditions = $3 WHERE name = $1 RETURNING id',
    [a, before, JSON.stringify(conditions)],
  );
  await keepGoodPatches(api.app.get(SystemPrisma), rows[0].id);
  const kept = await api.sql.query('SELECT good_patches FROM clusters WHERE name = $1', [a]);
  expect(kept.rows).toEqual([{ good_patches: after }]);
});

test('a changed patch goes to one cluster, and to the others after the soak time', async () => {
  await startWorker('new');
  expect([await patches(), await newest()]).toEqual(['new old old', 'old']);
  await tick(10);
  expect(await runs()).toMatchObject([
    { platformConfig: true, message: expect.stringContaining('stage 1 of 2: 0 of 3') },
  ]);
  await report([a]);
  await tick();
  await tick(58);
  expect([await patches(), await newest()]).toEqual(['new old old', 'old']);
  await tick(3);
  expect([await patches(), await newest()]).toEqual(['new new new', 'new']);
  await report([b, c]);
  await tick();
  expect(await runs()).toMatchObject([{ state: 'Succeeded' }]);
});

test('a rollback halts the rollout, and neither that cluster nor a new one keeps the patch', async () => {
  await halt();
  await tick(120);
  expect([await patches(), await newest()]).toEqual(['old old old', 'old']);
  expect(await runs()).toMatchObject([{ state: 'Halted', message: expect.stringContaining(`acme/${a}`) }]);
  expect(await api.app.get(FleetRepository).haltedUpgrades()).toBe(1);
});

test('a cluster that stays unready for 30 minutes after the patch halts the rollout', async () => {
  await startWorker('bad');
  await report([a], 'Applying', 'Updating');
  await tick(29);
  expect(await patches()).toBe('bad old old');
  await tick(2);
  expect([await patches(), await runs()]).toMatchObject(['old old old', [{ state: 'Halted' }]]);
});

test('a cluster whose steps were withheld for an hour halts the rollout only after 30 more unready minutes', async () => {
  await startWorker('bad');
  await report([a], 'Applying', 'Updating');
  const heldPeriods = [{ from: now, until: new Date(now.getTime() + 60 * MINUTE) }];
  await change(a, 'verdict = $2', JSON.stringify({ heldPeriods }));
  await tick(89);
  expect([await patches(), await runs()]).toMatchObject(['bad old old', [{ state: 'Running' }]]);
  await tick(2);
  expect([await patches(), await runs()]).toMatchObject(['old old old', [{ state: 'Halted' }]]);
});

test('a corrected patch replaces a halted rollout by itself', async () => {
  await halt();
  await startWorker('good');
  await tick();
  expect([await patches(), await newest()]).toEqual(['good old old', 'old']);
  expect(await runs()).toMatchObject([{ state: 'Running' }, { state: 'Aborted' }]);
});

test('a resumed rollout goes on without the failed cluster, until a retry is requested for it', async () => {
  await halt();
  await change(c, 'pause = $2', HOLD);
  await turn('resume');
  await tick(61);
  expect([await patches(), await newest()]).toEqual(['old bad old', 'old']);
  await report([b]);
  await change(a, 'upgrade_retried_at = $2', now.toISOString());
  await tick();
  await tick(61);
  expect(await patches()).toBe('bad bad old');
  await report([a], 'ConfigRolledBack');
  await tick();
  expect(await runs()).toMatchObject([{ state: 'Halted' }]);
});

test('an aborted rollout does not start again when a worker restarts with the same patch', async () => {
  await startWorker('new');
  await turn('abort');
  await tick();
  await startWorker('new');
  expect([await patches(), await newest(), await runs()]).toMatchObject([
    'old old old',
    'old',
    [{ state: 'Aborted' }],
  ]);
});

test('a worker that started earlier does not bring its patch back', async () => {
  await startWorker('new');
  await startWorker('old', new Date(now.getTime() - 60 * MINUTE));
  expect(await runs()).toMatchObject([{ state: 'Running' }]);
  expect(await patches()).toBe('new old old');
});

test('a new cluster gets a changed patch at once if no cluster runs', async () => {
  await api.sql.query('UPDATE clusters SET bootstrapped_at = NULL');
  await startWorker('new');
  expect([await newest(), await runs()]).toEqual(['new', []]);
});

test('a new cluster gets a changed patch once the only running cluster has verified it', async () => {
  await api.sql.query('UPDATE clusters SET bootstrapped_at = NULL WHERE name <> $1', [a]);
  await startWorker('new');
  expect([await patches(), await newest()]).toEqual(['new old old', 'old']);
  await report([a]);
  await tick();
  expect(await newest()).toBe('new');
});

test('a new cluster does not get a patch that was replaced after its first cluster', async () => {
  await startWorker('doubtful');
  await report([a]);
  await tick();
  await startWorker('new');
  await tick();
  await tick();
  expect(await newest()).toBe('old');
});

test("a new cluster gets the release's fixes at once if the patch is the same", async () => {
  const { rows } = await api.sql.query<{ id: string; tenantId: string }>(
    'SELECT id, tenant_id AS "tenantId" FROM clusters LIMIT 1',
  );
  const assigned = await configs.assignNewest(rows[0] as (typeof rows)[number], now);
  expect((await configs.read(assigned)).revision).toBe(NEWEST_PLATFORM_REVISION);
});

describe('a cluster of the first revision, before its conversion', () => {
  const move: MoveView = {
    providerId: 'site',
    to: 'site',
    state: 'waiting',
    overridesWindow: false,
    newMachinesAt: 'target',
    clock: { state: 'running', since: T0 },
    by: 'ann',
    reason: 'hardening',
    at: T0,
  };

  async function revisionWith(fields: Partial<ClusterRow>): Promise<number | undefined> {
    const { rows } = await api.sql.query<Pick<ClusterRow, 'id' | 'tenantId'>>(
      'SELECT id, tenant_id AS "tenantId" FROM clusters LIMIT 1',
    );
    const stored = clusterRows({
      cluster: {
        ...rows[0],
        managed: true,
        bootstrappedAt: T0,
        move: { ...move, converts: true },
        ...fields,
      },
    });
    const loaded = await withPlatformConfig(configs, stored, now);
    return loaded.cluster.platformConfig?.revision;
  }

  test("gets the release's fixes, so that its new machines start with the newest konnectivity", async () => {
    expect(await revisionWith({})).toBe(NEWEST_PLATFORM_REVISION);
  });

  test.each<[string, Partial<ClusterRow>]>([
    ['it is only being moved', { move }],
    ['its conversion has begun', { conversion: { exposedRequestIds: [] } }],
    ['it has konnectivity', { konnectivityDefault: true }],
    [
      'its machines still have konnectivity',
      { goodFeatures: configFeaturesOf({ spec: A_SPEC, konnectivityDefault: true }) },
    ],
    ['its nodes are hidden', { hiddenNodes: true }],
  ])('is left to the config rollout if %s', async (_, fields) => {
    expect(await revisionWith(fields)).toBe(0);
  });
});

const OBSTACLES: [string, string, string][] = [
  ['is paused', 'pause = $2', HOLD],
  ['is being restored', 'restore = $2', HOLD],
  ['is being deleted', 'delete_requested_at = $2', new Date().toISOString()],
];

test.each<[string, string, string]>([
  ...OBSTACLES,
  ['is outside its window', `spec = jsonb_set(spec, '{maintenanceWindow}', $2)`, CLOSED_WINDOW],
  ['is degraded', 'state = $2', 'Degraded'],
])('a cluster that %s lets the next one go first', async (_title, assignment, value) => {
  await change(a, assignment, value);
  await startWorker('new');
  expect(await patches()).toBe('old new old');
});

test.each(OBSTACLES)(
  'a cluster that %s after it began does not stall its stage',
  async (_title, assignment, value) => {
    await startWorker('new');
    await report([a], 'Applying');
    await change(a, assignment, value);
    await tick();
    expect(await patches()).toMatch(/ new old$/);
  },
);

test('in the last stage, a cluster outside its window gets the patch to hold, and loses it at a halt', async () => {
  await change(c, `spec = jsonb_set(spec, '{maintenanceWindow}', $2)`, CLOSED_WINDOW);
  await startWorker('new');
  await report([a]);
  await tick();
  await tick(61);
  expect(await patches()).toBe('new new new');
  await report([c], 'OutsideWindow');
  await report([b], 'ConfigRejected');
  await tick();
  await tick();
  expect(await patches()).toBe('new old old');
});

/** The last cluster begins outside its window, and the others finish. */
async function beginOutsideWindow(): Promise<void> {
  await change(c, `spec = jsonb_set(spec, '{maintenanceWindow}', $2)`, CLOSED_WINDOW);
  await startWorker('new');
  await report([a]);
  await tick();
  await tick(61);
  await report([b]);
  await report([c], 'OutsideWindow');
  await tick(10);
}

test.each([
  ['before the config stops waiting', 'Succeeded', 'new', 1],
  ['after the config has stopped waiting', 'Halted', 'old', -1],
])(
  'a cluster that becomes degraded %s leaves the rollout %s and has the %s patch',
  async (_title, state, patch, minutes) => {
    await beginOutsideWindow();
    const configWait = {
      from: new Date(now.getTime() - 10 * MINUTE),
      until: new Date(now.getTime() + minutes * MINUTE),
    };
    await change(c, 'verdict = $2', JSON.stringify({ configWait }));
    await report([c], 'AllApplied', 'Degraded');
    await tick(6);
    expect([await patches(), await runs()]).toMatchObject([`new new ${patch}`, [{ state }]]);
  },
);

test("a last cluster that degrades after its tenant's change loses the patch, and gets it again once it runs the old one", async () => {
  await beginOutsideWindow();
  await change(c, 'generation = generation + 1');
  await report([c], 'AllApplied', 'Degraded');
  await tick(6);
  await tick();
  expect([await patches(), await runs()]).toMatchObject(['new new old', [{ state: 'Running' }]]);
  await report([c]);
  await tick();
  expect(await patches()).toBe('new new new');
});

test('a first cluster that degrades and then gets a window loses the patch, and the next one goes first', async () => {
  await startWorker('bad');
  await change(
    a,
    `spec = jsonb_set(spec, '{maintenanceWindow}', $2), generation = generation + 1`,
    CLOSED_WINDOW,
  );
  await report([a], 'AllApplied', 'Degraded');
  await tick(6);
  expect([await patches(), await runs()]).toMatchObject(['old bad old', [{ state: 'Running' }]]);
});

test("a rollback after the tenant's own change halts nothing, and the next cluster goes", async () => {
  await startWorker('new');
  await change(a, 'generation = generation + 1');
  await report([a], 'ConfigRolledBack');
  await tick();
  expect([await patches(), await runs()]).toMatchObject(['old new old', [{ state: 'Running' }]]);
});

test.each([
  ['LeadersElected', 'BlockedByWebhook'],
  ['APIServerAvailable', 'Overloaded'],
])(
  'a first cluster that degrades while its %s is %s halts nothing, and the next one goes',
  async (type, reason) => {
    await startWorker('new');
    await report([a], 'AllApplied', 'Degraded');
    const cause = { type, status: 'False', reason, message: reason, lastTransitionTime: now };
    await change(a, 'conditions = conditions || $2', JSON.stringify([cause]));
    await tick(6);
    expect([await patches(), await runs()]).toMatchObject(['old new old', [{ state: 'Running' }]]);
  },
);

test('a patch that cuts off the webhooks of a cluster is not given to it again', async () => {
  await startWorker('bad');
  await report([a], 'AllApplied', 'Degraded');
  const blocked = { type: 'LeadersElected', status: 'False', reason: 'BlockedByWebhook', message: '' };
  await change(a, 'conditions = conditions || $2', JSON.stringify([{ ...blocked, lastTransitionTime: now }]));
  await tick(6);
  await report([a, b]);
  await tick();
  await tick(61);
  expect(await patches()).toBe('old bad bad');
});

test.each([
  ['has led on one member is the canary', { hasLed: true }, 'new old old'],
  ['has led on no member is done, and another takes its place', {}, 'new new old'],
])('a first cluster whose controller manager %s', async (_, proof, expected) => {
  await startWorker('new');
  const members = [{}, proof].map((run) => ({
    history: { runs: { 'kube-controller-manager': { changedAt: now, ...run } } },
  }));
  facts[a] = { members };
  await report([a]);
  await tick();
  expect(await patches()).toBe(expected);
});

test.each([
  [{}, 1],
  [{ failsWithConfig: true }, 0],
])('with a verdict of %j, %i clusters save their patches as good', async (marks, saved) => {
  await report([a]);
  const { rows } = await api.sql.query(
    `UPDATE clusters SET good_patches = NULL, verdict = $2 WHERE name = $1 RETURNING id`,
    [a, JSON.stringify({ ...NOT_PROBED, ...marks })],
  );
  await keepGoodPatches(api.app.get(SystemPrisma), rows[0].id);
  const kept = await api.sql.query('SELECT FROM clusters WHERE name = $1 AND good_patches IS NOT NULL', [a]);
  expect(kept.rowCount).toBe(saved);
});

test.each([
  ['leases', 'Running', 'new old old'],
  ['drains', 'Halted', 'old old old'],
])(
  'a first cluster that degrades during kills, with a webhook on %s, leaves the rollout %s',
  async (blocked, state, expected) => {
    await startWorker('new');
    await report([a], 'AllApplied', 'Degraded');
    facts[a] = { hasLeaseWebhook: blocked === 'leases', konnectivityKilledAt: now.toISOString() };
    await tick(6);
    expect([await patches(), await runs()]).toMatchObject([expected, [{ state }]]);
  },
);

/** Reports a failed config of a cluster whose latest rollback was during kills that have long ended. */
async function failAfterKills(name: string, reason = 'ConfigRolledBack'): Promise<void> {
  const rejection = { hash: 'h', message: '', at: now, rolledBack: true, duringKills: true } as const;
  // Another machine has rejected its first config since.
  const later = { hash: 'h', message: '', at: new Date(now.getTime() + 1), rejectedAtOnce: true } as const;
  facts[name] = { members: [{ configRejection: rejection }, { configRejection: later }] };
  await report([name], reason);
  await tick();
}

test.each([
  ['ConfigRolledBack', 'Running', 'old new old'],
  ['ConfigRejected', 'Halted', 'old old old'],
])(
  'a first cluster with %s, after a rollback during kills, leaves the rollout %s',
  async (reason, state, expected) => {
    await startWorker('new');
    await failAfterKills(a, reason);
    expect([await patches(), await runs()]).toMatchObject([expected, [{ state }]]);
  },
);

test("a retry after a tenant's failure leaves a resumed rollout running, and counts that tenant again", async () => {
  await halt();
  await change(c, 'pause = $2', HOLD);
  await turn('resume');
  await tick(61);
  await failAfterKills(b);
  await api.sql.query('UPDATE fleet_upgrades SET forgiven_tenants = 1');
  await report([b]);
  await change(b, 'upgrade_retried_at = $2', new Date(now.getTime() + 1).toISOString());
  await tick();
  expect([await patches(), await runs()]).toMatchObject(['old bad old', [{ state: 'Running' }]]);
  const { rows } = await api.sql.query('SELECT forgiven, forgiven_tenants FROM fleet_upgrades');
  expect(rows).toEqual([{ forgiven: 1, forgiven_tenants: 0 }]);
});

test('a first cluster without agents keeps the patch while its konnectivity server is killed, and then parks', async () => {
  await startWorker('new');
  await report([a]);
  const lost = { type: 'KonnectivityReady', status: 'False', reason: 'AgentsDisconnected', message: '' };
  await change(a, 'conditions = conditions || $2', JSON.stringify([{ ...lost, lastTransitionTime: now }]));
  async function killFor(minutes: number): Promise<void> {
    facts[a] = { konnectivityKilledAt: new Date(now.getTime() + minutes * MINUTE).toISOString() };
    await tick(minutes);
  }
  await killFor(30);
  expect(await patches()).toBe('new old old');
  await killFor(30);
  expect([await patches(), await runs()]).toMatchObject(['new new old', [{ state: 'Running' }]]);
  await tick(10);
  expect(await patches()).toBe('old new old');
});

test("a freeze holds the rollout, and a tenant's suspension does not", async () => {
  const freeze = { token: staff, body: { reason: 'incident' } };
  expect((await api.send('PUT', 'freeze', freeze)).status).toBe(200);
  expect((await api.send('POST', 'tenants/acme:suspend', freeze)).status).toBe(200);
  await startWorker('new');
  expect(await patches()).toBe('old old old');
  await api.sql.query('TRUNCATE platform_freezes');
  await tick();
  expect(await patches()).toBe('new old old');
});

test('the earlier patches can be read beside the wanted one', async () => {
  await startWorker('new');
  const all = JSON.stringify(await configs.readAll());
  expect(all.match(/secret-\w+/g)?.sort()).toEqual(['secret-new', 'secret-old', 'secret-old']);
});

test('the patch is stored only encrypted', async () => {
  await halt();
  const tables = [
    'secrets',
    'platform_configs',
    'fleet_upgrades',
    'fleet_upgrade_clusters',
    'clusters',
    'events',
  ];
  const { rows } = await api.sql.query(
    tables.map((name) => `SELECT to_jsonb(t) FROM ${name} t`).join(' UNION ALL '),
  );
  expect(JSON.stringify(rows)).not.toMatch(
    new RegExp(`secret-bad|${Buffer.from('secret-bad').toString('hex')}`),
  );
});
