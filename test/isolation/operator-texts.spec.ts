/** Plants a tenant's names and reasons through the planner, and reads every route that an operator may read. */
import { findAccessRow } from '../../src/domain/access/access-matrix';
import type { ClusterView } from '../../src/domain/planner/model/cluster-snapshot';
import { planCluster } from '../../src/domain/planner/plan-cluster';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { newId } from '../../src/platform/ids';
import { statusWrite } from '../../src/reconcile/cluster/status/status-write';
import { A_SPEC, T0, type SnapshotBuilder } from '../support/a-cluster';
import { BLOCKED, down, pool, stored } from '../support/a-pool';
import { ago, LATE, living } from '../support/a-running-control-plane';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { anOperationRow, clusterRows } from '../support/cluster-rows';
import { writeReports } from '../support/write-reports';

const PLANTED = 'planted';
const CLUSTER = 'tenants/acme/clusters/demo';
const HOLD = { by: 'token:planted-user', at: ago(60_000), reason: 'planted reason' };
const DRAIN = { ...BLOCKED, left: ['planted-ns/planted-pod'], budgets: ['planted-ns/planted-budget'] };
const VERSIONS = { talosVersion: A_SPEC.talosVersion, kubernetesVersion: A_SPEC.kubernetesVersion };

/** These have the tenant's names by design, and each read is in the tenant's audit log. */
const AUDITED_EXCEPTIONS = ['logs.get', 'kernel-log.get'];

const healthy = (values: Partial<ClusterView> = {}): SnapshotBuilder => pool(3, {}, false).with(values);
const upgrading = (values: Partial<ClusterView> = {}): SnapshotBuilder =>
  healthy(values).seen('x', { talosVersion: '1.13.8' });
const failedManifest = (final: boolean): SnapshotBuilder =>
  healthy().applies({
    name: 'planted-manifest',
    mode: 'full',
    need: 'application',
    failure: { at: LATE, message: 'namespace planted-ns not found', final },
  });

const CASES: Readonly<Record<string, () => SnapshotBuilder>> = {
  'a drain that a budget blocks': () =>
    pool(2).leaving('z', stored('Draining')).marked('z', { drain: DRAIN }),
  'a drain that the API refuses': () =>
    pool(2)
      .leaving('z', stored('Draining'))
      .marked('z', { drain: { ...DRAIN, failure: 'denied by planted-webhook', failedAt: LATE } }),
  'a drain that has timed out': () => upgrading().marked('x', { drain: DRAIN }),
  'maintenance that a budget blocks': () =>
    upgrading({
      maintenance: {
        requested: 0,
        settled: 0,
        platformVersions: ['talosVersion'],
        blockedDrain: {
          machineId: 'x',
          kind: 'upgrade',
          goal: A_SPEC.talosVersion,
          budgets: DRAIN.budgets,
          since: ago(60_000),
          at: ago(60_000),
        },
      },
    }),
  'a manifest that is due': () =>
    healthy().applies({ name: 'planted-manifest', mode: 'full', need: 'application' }),
  'a manifest that fails': () => failedManifest(false),
  'a manifest that is refused': () => failedManifest(true),
  'a health check that holds an upgrade': () =>
    upgrading({
      spec: { ...A_SPEC, healthChecks: [{ name: 'planted-check', content: '', intervalSeconds: 30 }] },
    }),
  'a pause that holds a manifest': () =>
    healthy({ pause: HOLD }).applies({ name: 'planted-manifest', mode: 'full', need: 'application' }),
  'a paused rollout': () => upgrading({ upgradeHold: { ...HOLD, ...VERSIONS, kind: 'paused' } }),
  'an aborted rollout': () => upgrading({ upgradeHold: { ...HOLD, ...VERSIONS, kind: 'aborted' } }),
  'a protected worker that is down': () => down(healthy(), 'x').marked('x', { kept: HOLD }),
  'a requested replacement': () => living(3).marked('c', { replacementAsked: HOLD }),
  'a rejected patch': () =>
    healthy().marked('x', {
      desiredConfigHash: 'new',
      configRejection: { hash: 'new', message: 'unknown key planted-key', at: LATE, rejectedAtOnce: true },
    }),
  'a manifest that differs after a platform restore': () =>
    healthy({
      recovery: { at: T0, backupAt: T0, drift: ['manifest planted-manifest would change: Secret planted'] },
    }),
  'a webhook that can block system pods': () =>
    healthy().seen('a', {
      blockingWebhooks: [{ configuration: 'planted-webhook', blocks: ['system pods'] }],
    }),
};

let api: TestApi;
let staff: string;
let tenant: string;
let session: string;
let rolloutId: string;
let routes: readonly string[];
const operationId = newId();

const get = async (path: string, token: string): Promise<string> =>
  (await api.send('GET', path, { token })).text;

async function post(path: string, token: string, body: object): Promise<Record<string, string>> {
  const answer = await api.send('POST', path, { token, body });
  expect(answer.status < 300 ? 'accepted' : answer.text).toBe('accepted');
  return answer.body;
}

type Declared = { readonly 'x-access'?: { readonly resource: string; readonly verb: string } };

/** A platform admin may read whatever another platform role may. */
async function listOperatorRoutes(): Promise<string[]> {
  const { body } = await api.send('GET', 'openapi.json');
  return Object.entries<{ get?: Declared }>(body.paths).flatMap(([path, { get: route }]) => {
    const row = route?.['x-access'] && findAccessRow(route['x-access']);
    const mayRead = (row?.reach['platform-admin'] ?? row?.managed?.['platform-admin']) !== undefined;
    if (row === undefined || !mayRead || AUDITED_EXCEPTIONS.includes(`${row.resource}.${row.verb}`)) {
      return [];
    }
    const filled = path
      .replace('/api/v1/', '')
      .replace('{cluster}', 'demo')
      .replace('{upgrade}', rolloutId)
      .replace('{operation}', operationId)
      .replace(/\{(?!tenant\})\w+\}/, 'none');
    return filled.replace('{tenant}', 'acme');
  });
}

beforeAll(async () => {
  api = await createTestApi();
  staff = await api.token('platform', 'platform-admin');
  tenant = await api.token('acme', 'admin');
  await post('tenants/acme/templates:sync', tenant, { template: managedTemplate('demo').replace('xs', 'm') });
  await api.sql.query(
    `UPDATE clusters SET bootstrapped_at = now(), observed_generation = generation, state = 'Ready'`,
  );
  await writeReports(api);
  const rollout = await post('fleet/upgrades', staff, { talosVersion: '1.8.3', reason: 'a fix' });
  rolloutId = rollout['id'] ?? '';
  await api.app.get(FleetUpgradeRunner).poll(new Date());
  const opened = { reason: 'the tenant asked for help', clusters: ['demo'] };
  session = (await post('tenants/acme/support-sessions', staff, opened))['token'] ?? '';
  routes = [...(await listOperatorRoutes()), 'tenants/platform/audit'];
});
afterAll(() => api.close());

/** Stores what a reconcile would, in a cluster that was healthy and has an operator's retry and a fleet upgrade. */
async function reconcile(given: SnapshotBuilder): Promise<void> {
  const snapshot = given.build();
  const plan = planCluster(snapshot);
  const { pause, upgradeHold } = snapshot.cluster;
  const conditions = planCluster(healthy().build()).conditions.map((one) => ({
    ...one,
    lastTransitionTime: T0.toISOString(),
  }));
  const rows = clusterRows({
    cluster: { state: 'Ready', conditions, ...(upgradeHold && { upgradeHold }) },
    operations: [anOperationRow('upgrade')],
  });
  const status = statusWrite({ rows, snapshot }, plan, LATE);
  const json = (...values: unknown[]): (string | null)[] =>
    values.map((value) => (value === undefined ? null : JSON.stringify(value)));
  const replacements = plan.steps.filter((step) => step.type === 'Remediate');

  await api.sql.query('DELETE FROM operations; DELETE FROM events; DELETE FROM remediations');
  await api.sql.query(
    `UPDATE clusters SET state = $1, conditions = $2, explain = $3, stuck = $4, verdict = $5, pause = $6, upgrade_hold = $7,
       observed_generation = generation, change_report = $8::jsonb || jsonb_build_object('generation', generation)`,
    [
      plan.state,
      ...json(
        status?.conditions,
        plan.explain,
        plan.stuck,
        status?.verdict,
        pause,
        upgradeHold,
        status?.changeReport,
      ),
    ],
  );
  await api.sql.query(
    `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message)
     SELECT gen_random_uuid(), c.tenant_id, c.id, e.type, e.reason, e.message
     FROM clusters c, jsonb_to_recordset($1) AS e (type text, reason text, message text)`,
    json([
      ...(status?.events ?? []),
      ...replacements.map(({ because }) => ({ type: 'Warning', reason: 'Remediating', message: because })),
    ]),
  );
  await api.sql.query(
    `INSERT INTO remediations (id, tenant_id, cluster_id, machine_set_id, request_id, hostname, reason, message, arithmetic, attempt, started_at)
     SELECT gen_random_uuid(), s.tenant_id, s.cluster_id, s.id, gen_random_uuid(), r.target, r.reason, r.because, r.arithmetic, 1, now()
     FROM machine_sets s, jsonb_to_recordset($1) AS r (target text, reason text, because text, arithmetic jsonb)`,
    json(replacements),
  );
  await api.sql.query(
    `INSERT INTO operations (id, tenant_id, cluster_id, cluster_name, kind, generation, requested_by, state, steps, message, error, finished_at)
     SELECT $2, c.tenant_id, c.id, c.name, 'upgrade', 1, 'platform:olga', o.state, o.steps, o.message, o.error,
            CASE WHEN o.state <> 'Running' THEN now() END
     FROM clusters c, jsonb_to_recordset($1) AS o (state text, steps jsonb, message text, error jsonb)`,
    [...json(status?.operations), operationId],
  );
  await api.sql.query(`
    UPDATE fleet_upgrades SET state = 'Running', ended_at = NULL;
    UPDATE fleet_upgrade_clusters SET state = 'Upgrading', ended_at = NULL`);
  await api.app.get(FleetUpgradeRunner).poll(new Date());
}

/** Each route whose answer to an operator has a planted name, with the text around that name. */
async function findLeaks(): Promise<string[]> {
  const leaks: string[] = [];
  for (const route of routes) {
    const { status, text } = await api.send('GET', route, { token: staff });
    const at = text.indexOf(PLANTED);
    if (at >= 0 || status === 500) {
      leaks.push(`${route}: ${text.slice(Math.max(0, at - 100), at + 100)}`);
    }
  }
  return leaks;
}

test('the routes that are searched show the cluster to an operator', async () => {
  await reconcile(upgrading());
  const showing = [
    'stuck',
    'fleet/clusters',
    'fleet/operations',
    `fleet/upgrades/${rolloutId}/clusters`,
    `tenants/acme/operations/${operationId}`,
    'tenants/acme/audit',
    'tenants/acme/audit:export',
    ...['explain', 'control-plane', 'timeline', 'support-bundle'].map((part) => `${CLUSTER}/${part}`),
  ];
  expect(routes).toEqual(expect.arrayContaining(showing));
  for (const route of showing) {
    expect([route, (await api.send('GET', route, { token: staff })).status]).toEqual([route, 200]);
  }
  expect(await get(`fleet/upgrades/${rolloutId}/clusters`, staff)).toContain('not yet on Talos 1.13.9');
});

test.each(Object.entries(CASES))(
  'the names in %s reach the tenant and a support session, but no operator',
  async (_title, given) => {
    await reconcile(given());
    expect(await get(`${CLUSTER}/explain`, tenant)).toContain(PLANTED);
    expect(await get(`${CLUSTER}/explain`, session)).toContain(PLANTED);
    expect(await findLeaks()).toEqual([]);
  },
);

test("an operator reads the cause of a tenant's wait, and the whole text of a managed machine's fault", async () => {
  const failure = {
    kind: 'upgrade',
    target: '1.13.9',
    sentAt: T0,
    bootId: 'old',
    failure: 'RolledBack',
  } as const;
  await reconcile(
    failedManifest(false).marked('a', { upgrade: failure }).seen('a', { talosVersion: '1.13.8' }),
  );
  const { body } = await api.send('GET', `${CLUSTER}/explain`, { token: staff });
  expect(body.waiting).toContainEqual({
    on: 'a manifest',
    cause: 'ManifestFailed',
    message: 'a manifest could not be applied, and is tried again',
  });
  expect(body.advice).toMatchObject([{ on: 'a', actor: 'platform', retryable: true }]);
  for (const route of [`${CLUSTER}/explain`, `tenants/acme/operations/${operationId}`, 'fleet/operations']) {
    expect(await get(route, staff)).toContain('a booted its previous image');
  }
});

test("the preview of an operator's resume names no manifest, and their own reason stays", async () => {
  const pause = { ...HOLD, by: 'a platform operator', reason: 'ticket 7' };
  await reconcile(
    healthy({ pause }).applies({ name: 'planted-manifest', mode: 'full', need: 'application' }),
  );
  const preview = JSON.stringify(await post(`${CLUSTER}:resume?dryRun=true`, staff, {}));
  expect(preview).toContain('ApplyManifest');
  expect(preview).not.toContain(PLANTED);
  expect(await get(`${CLUSTER}/explain`, staff)).toContain('paused by a platform operator: ticket 7');
});

test("the reasons of a tenant's requests are in its own audit log, but not in an operator's view of it", async () => {
  await reconcile(healthy());
  await post(`${CLUSTER}/upgrade:pause`, tenant, { reason: HOLD.reason });
  await post(`${CLUSTER}:rotate-ca`, tenant, { reason: HOLD.reason });
  await post(`${CLUSTER}:pause`, tenant, { reason: HOLD.reason });
  expect(await get('tenants/acme/audit', tenant)).toContain(PLANTED);
  expect(await findLeaks()).toEqual([]);
  expect(await get('tenants/acme/audit?action=support-session.open', staff)).toContain('asked for help');
});

test("the reason of a tenant's restore reaches no operator", async () => {
  const restore = { ...HOLD, backupId: newId(), clusterId: newId(), takenAt: T0, formerNodes: [] };
  await reconcile(healthy({ restore }));
  await api.sql.query('UPDATE clusters SET restore = $1', [JSON.stringify(restore)]);
  expect(await get(`${CLUSTER}/explain`, staff)).toContain('before the restore');
  expect(await findLeaks()).toEqual([]);
  await api.sql.query('UPDATE clusters SET restore = NULL');
});

test("an operator's list of the audit log has the fields that a sync changed, but not their names", async () => {
  await reconcile(healthy());
  const manifest = '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}';
  const template = managedTemplate('demo')
    .replace('xs', 'm')
    .replace(
      /^kubernetes:\n/m,
      `patches: [{name: planted-patch, inline: {machine: {sysctls: {a: "1"}}}}]
kubernetes:
  manifests: [{name: planted-manifest, mode: full, inline: [${manifest}]}]
`,
    );
  await post('tenants/acme/templates:sync', tenant, { template });
  expect(await get('tenants/acme/audit', tenant)).toContain('manifests.planted-manifest');
  expect(await findLeaks()).toEqual([]);
  const { body } = await api.send('GET', 'tenants/acme/audit?action=cluster.update', { token: staff });
  expect(body.items[0].detail.changed).toEqual(['manifests', 'patches']);
});
