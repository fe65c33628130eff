/** Support bundles: who gets which sections, and that no secret and no name is in any of them. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ClusterInspector } from '../../src/modules/clusters/ports/cluster-inspector';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';

/** It has only letters, so that it looks like an ordinary word, and no label that a heuristic could find. */
const SECRET = 'plantedsecretvalue';
const PATCH = `machine: {env: {${SECRET}: ${SECRET}}, registries: {config: {${SECRET}.test: {auth: {password: ${SECRET}}}}}}`;
const ERROR = `connection refused by ${SECRET} for private-shop`;
const TEMPLATE = `
kind: Cluster
name: private-shop
labels: {private-key: private-value}
annotations: {private-note: ${SECRET}}
kubernetes:
  version: v1.31.1
  manifests:
    - name: private-manifest
      mode: full
      inline: {apiVersion: v1, kind: Secret, metadata: {name: a, namespace: default}, stringData: {a: ${SECRET}}}
talos: {version: v1.8.2}
---
kind: ControlPlane
managed: {enabled: true, provider: default, size: xs}
---
kind: Workers
name: private-pool
machineClass: {name: private-class, size: 1}
patches: [{name: private-patch, inline: {machine: {env: {A: ${SECRET}}}}}]
`;
const ADDRESS = '198.51.100.77';
const CLUSTER = 'tenants/acme/clusters/private-shop';
const BUNDLE = `${CLUSTER}/support-bundle`;
const INSTALLATION = 'installation/support-bundle';
const OF_TENANT = ['cluster', 'explain', 'machines', 'machineConfigs', 'operations', 'timeline'];
const OF_OPERATOR = ['controlPlane', 'readOnlyPatches', 'requestSets'];

let api: TestApi;
let tokens: Record<
  'staff' | 'platformAdmin' | 'auditor' | 'admin' | 'viewer' | 'globex' | 'session' | 'otherSession',
  string
>;
let ids: string[];
const get = (who: keyof typeof tokens, route: string): Promise<Answered> =>
  api.send('GET', route, { token: tokens[who] });

async function post(token: string, route: string, body: object): Promise<Answered> {
  const answer = await api.send('POST', `tenants/acme/${route}`, { token, body });
  expect(answer.status < 300 ? 'accepted' : answer.text).toBe('accepted');
  return answer;
}

/** Adds machines, a failing request, and the provider's error in each place that may quote it. */
const ROWS = `
  INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version)
  SELECT id, tenant_id, id, 'private-agent', '${SECRET}' FROM providers;
  INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
  SELECT s.id, p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{"cpus": 2, "memoryBytes": 4, "diskBytes": 8}'
  FROM machine_sets s JOIN providers p ON p.hidden = (s.role = 'control-plane');
  INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, machine_id, provider_machine_ref)
  SELECT id, tenant_id, cluster_id, id, provider_id, 'private-host-' || name, jsonb_build_object('shape', shape), 'Provisioned', id, 'private-vm'
  FROM machine_request_sets;
  INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint,
                        cluster_id, machine_set_id, hostname, failure_domain, facts)
  SELECT id, tenant_id, provider_id, id, provider_machine_ref, '${ADDRESS}:1', '${ADDRESS}:2', cluster_id, id, name, 'private-zone',
         '{"contact": "configured", "talosVersion": "1.8.1", "error": "${ERROR}", "addedLater": "${SECRET}",
           "services": {"ext-${SECRET}": {"state": "${SECRET}", "healthy": false}},
           "network": {"addresses": ["${ADDRESS}"], "dependsOn": []}}' FROM machine_requests;
  INSERT INTO config_patches (id, tenant_id, cluster_id, machine_id, name, weight, origin, content)
  SELECT id, tenant_id, cluster_id, id, '${SECRET}', 600, 'provider', '${PATCH}' FROM machines;
  INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, attempt, last_error)
  SELECT gen_random_uuid(), tenant_id, cluster_id, id, provider_id, 'private-failing-' || name, jsonb_build_object('shape', shape), 'Failed', 3,
         '{"code": "${SECRET}", "message": "${ERROR}", "at": "2026-06-01T12:00:00.000Z"}' FROM machine_request_sets;
  INSERT INTO events (id, tenant_id, cluster_id, type, reason, message)
  SELECT id, tenant_id, id, 'Warning', 'ProvisioningFailed', '${ERROR}' FROM clusters;
  INSERT INTO step_journal (id, tenant_id, cluster_id, type, target, because, disruptive, fence, owner, deadline_at, finished_at, outcome, error)
  SELECT id, tenant_id, id, 'ApplyConfig', name, '${ERROR}', false, 1, 'private-worker', now(), now(), 'failed', '${ERROR}' FROM clusters;
  INSERT INTO job_runs (name, ran_at, failed_at, error) VALUES ('reconcile', now(), now(), '${ERROR}'), ('sweep', now(), now(), '${ERROR}');
  UPDATE operations SET message = '${ERROR}';
  UPDATE clusters SET state = 'Degraded', explain = '{"summary": "${ERROR}", "waiting": [{"on": "private-pool", "message": "${ERROR}"}]}',
    conditions = '[{"type": "Ready", "status": "False", "reason": "Failing", "message": "${ERROR}", "lastTransitionTime": "2026-06-01T12:00:00.000Z"}]'`;

beforeAll(async () => {
  api = await createTestApi({
    MANAGED_CONFIG_PATCH: PATCH,
    METRICS_TOKEN: SECRET.repeat(2),
    IMAGE_FACTORY_URL: `https://factory.test/${SECRET}`,
    PLATFORM_NETWORKS: `${ADDRESS}/32`,
  });
  const staff = await api.token('platform', 'platform-support');
  const admin = await api.token('acme', 'admin');
  await post(admin, 'providers', { name: 'private-metal' });
  const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  await post(admin, 'machine-classes', { name: 'private-class', provider: 'private-metal', ...shape });
  await post(admin, 'templates:sync', { template: TEMPLATE });
  await api.sql.query(ROWS);
  await post(admin, 'templates:sync', { template: managedTemplate('other') });
  const open = async (cluster: string): Promise<string> =>
    (await post(staff, 'support-sessions', { reason: 'the planner has a bug', clusters: [cluster] })).body
      .token as string;
  tokens = {
    staff,
    admin,
    platformAdmin: await api.token('platform', 'platform-admin'),
    auditor: await api.token('platform', 'platform-auditor'),
    viewer: await api.token('acme', 'viewer'),
    globex: await api.token('globex', 'admin'),
    session: await open('private-shop'),
    otherSession: await open('other'),
  };
  const { rows } = await api.sql.query<{ id: string }>(
    'SELECT id FROM clusters UNION SELECT id FROM machines UNION SELECT id FROM providers UNION SELECT id FROM tenants',
  );
  ids = rows.map(({ id }) => id);
});
afterAll(() => api.close());

test.each([
  ['viewer', BUNDLE, OF_TENANT],
  ['admin', BUNDLE, OF_TENANT],
  ['session', BUNDLE, [...OF_TENANT, 'stepLog', 'decision']],
  ['staff', BUNDLE, ['explain', ...OF_OPERATOR]],
  ['platformAdmin', BUNDLE, ['explain', 'timeline', ...OF_OPERATOR]],
  [
    'staff',
    INSTALLATION,
    [
      'installation',
      'freeze',
      'jobs',
      'fleet',
      'clustersNeedingAttention',
      'providers',
      'agents',
      'circuitBreakers',
    ],
  ],
] as const)(
  '%s gets from %s only its sections, without a secret, name, ID or address',
  async (who, route, sections) => {
    const { body, text } = await get(who, route);
    expect([Object.keys(body.sections), body.failed]).toEqual([sections, []]);
    const planted = [SECRET, 'private-', 'acme', HIDDEN_PROVIDER, ADDRESS, 'factory.test', ...ids];
    expect(planted.filter((one) => text.includes(one))).toEqual([]);
  },
);

test('the views behind the bundles do show the planted text', async () => {
  const views = [
    await get('viewer', `${CLUSTER}/timeline`),
    await get('viewer', `${CLUSTER}/explain`),
    await get('staff', 'fleet/request-sets'),
    await get('staff', 'fleet/agents'),
    await get('staff', 'installation'),
    await get('staff', `${CLUSTER}/read-only-patches`),
  ];
  expect(views.map(({ text }) => text.includes(SECRET))).toEqual(views.map(() => true));
});

test('a name has one placeholder in all sections, and in the messages that quote it', async () => {
  const { cluster, timeline, stepLog, decision } = (await get('session', BUNDLE)).body.sections;
  expect(cluster).toMatchObject({ name: expect.stringMatching(/^name-\d+$/), talosVersion: '1.8.2' });
  expect(decision.snapshot.cluster.name).toBe(cluster.name);
  const [{ message }] = cluster.conditions;
  expect(message).toMatch(new RegExp(`^text-\\d+ \\(.*${cluster.name}, connection refused\\)$`));
  expect(timeline).toContainEqual(expect.objectContaining({ reason: 'ProvisioningFailed', message }));
  expect(stepLog).toMatchObject([
    { type: 'ApplyConfig', target: cluster.name, outcome: 'failed', error: message },
  ]);
});

test("a tenant's bundle has no field about providers, and an operator's has no pools or labels", async () => {
  expect((await get('admin', BUNDLE)).text).not.toMatch(
    /"(provider|providerId|agent|zone|failureDomain|requests)":/,
  );
  expect((await get('staff', BUNDLE)).text).not.toMatch(/"(pools|labels|spec)":/);
});

test.each([
  ['globex', BUNDLE, 404],
  ['otherSession', BUNDLE, 404],
  ['auditor', BUNDLE, 403],
  ['admin', INSTALLATION, 403],
  ['session', INSTALLATION, 403],
  ['auditor', INSTALLATION, 403],
] as const)('%s is refused %s with %i', async (who, route, status) => {
  expect((await get(who, route)).status).toBe(status);
});

test("an operator needs a support session for a cluster on the tenant's own machines", async () => {
  await api.sql.query('UPDATE clusters SET managed = false');
  const { status, text } = await get('staff', BUNDLE);
  await api.sql.query('UPDATE clusters SET managed = true');
  expect([status, text.includes('support open')]).toEqual([403, true]);
});

test('a section that cannot be read is named, and the others are still written', async () => {
  const inspect = jest.spyOn(api.app.get(ClusterInspector), 'inspect').mockRejectedValue(new Error(SECRET));
  const { body, text } = await get('session', BUNDLE);
  inspect.mockRestore();
  expect(body).toMatchObject({
    failed: ['machineConfigs', 'decision'],
    sections: { cluster: { managed: true } },
  });
  expect(text).not.toContain(SECRET);
});

test.each([
  [[{ name: 'private-pool', nodeTaints: { a: 5 } }], ['decision']],
  [5, expect.arrayContaining(['decision'])],
])('with the damaged pools %j, the bundle is written without the snapshot', async (workers, failed) => {
  const where = `WHERE name = 'private-shop'`;
  const { rows } = await api.sql.query<{ spec: object }>(`SELECT spec FROM clusters ${where}`);
  const spec = rows[0]?.spec;
  const store = `UPDATE clusters SET spec = $1, pool_nodes = $2 ${where}`;
  await api.sql.query(store, [
    { ...spec, workers },
    { fingerprint: 'a', at: '2026-06-01T12:00:00.000Z' },
  ]);
  const { body } = await get('session', BUNDLE);
  await api.sql.query(store, [spec, null]);
  expect(body).toMatchObject({ failed, sections: { cluster: { verdict: { reason: 'SpecUnreadable' } } } });
});

test("a field of Quorate's own patch keeps its path if that has a hyphen", async () => {
  expect((await get('staff', BUNDLE)).text).toContain('"cluster.scheduler.extraArgs.bind-address"');
});

test('the replay exits with 0 for the recorded plan, 1 for another, and 2 without a snapshot', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'bundle-'));
  const replay = (
    bundle: unknown,
    encode = (json: string): Buffer => Buffer.from(json),
  ): [number | null, string] => {
    const file = path.join(folder, 'bundle.json');
    writeFileSync(file, encode(JSON.stringify(bundle, null, 2)));
    const tool = path.join(__dirname, '../../tools/replay.mjs');
    const { status, stdout, stderr } = spawnSync(process.execPath, [tool, file], { encoding: 'utf8' });
    return [status, stdout + stderr];
  };
  try {
    const { body } = await get('session', BUNDLE);
    const [{ type, target }] = body.sections.decision.plan.steps;
    expect(replay(body)).toEqual([0, expect.stringContaining(`Step: ${type} ${target}`)]);
    for (const encoding of ['utf8', 'utf16le'] as const) {
      const onWindows = (json: string): Buffer =>
        Buffer.from(`\ufeff${json.replaceAll('\n', '\r\n')}`, encoding);
      expect(replay(body, onWindows)).toEqual([0, expect.stringContaining('This is the plan')]);
    }
    expect(replay(body, (json) => Buffer.from(json.slice(0, 999)))).toEqual([
      2,
      expect.stringContaining('Cannot read'),
    ]);
    body.sections.decision.plan.steps = [];
    expect(replay(body)).toEqual([1, expect.stringContaining('This differs')]);
    expect(replay((await get('admin', BUNDLE)).body)).toEqual([
      2,
      expect.stringContaining('support session'),
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 120_000);
