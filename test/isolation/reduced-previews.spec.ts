/** The right `preview` shows what a template changes, and nothing that is stored. */
import { WebhookReceiver } from '../fakes/webhook-receiver';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { logInJob } from '../support/job-login';

/** Every stored text has this word. */
const SECRET = 'hunter2';
const SUBNET = '10.177.0.0/16';

const machinesOf = (name: string): string =>
  [1, 2, 3].map((n) => `430d882a-51a8-48b3-ae00-90c5b0b5b0${name === 'prod' ? 'a' : 'b'}${n}`).join(', ');

const JOB = `{apiVersion: batch/v1, kind: Job, metadata: {name: WORD}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: WORD}]}}}}`;
const templateOf = (name: string, word: string, subnet = SUBNET): string =>
  `kind: Cluster
name: ${name}
annotations: {note: WORD}
talos: {version: v1.13.9}
kubernetes:
  version: v1.36.2
  manifests:
    - {name: base, mode: full, inline: [{apiVersion: v1, kind: Namespace, metadata: {name: WORD}}]}
  healthchecks:
    - {name: smoke, job: ${JOB}}
patches:
  - {name: network, inline: {cluster: {network: {podSubnets: [${subnet}]}}}}
---
kind: ControlPlane
machines: [${machinesOf(name)}]
kernelArgs: [token=WORD]
patches:
  - {name: env, inline: {machine: {env: {PASSWORD: WORD}}}}
`.replaceAll('WORD', word);

let api: TestApi;
let factory: WebhookReceiver;
let admin: string;
let count = 0;

const post = (verb: string, token: string, template: string): Promise<Answered> =>
  api.send('POST', `tenants/acme/templates:${verb}`, { token, body: { template } });
const createToken = async (grant: object): Promise<{ name: string; token: string }> =>
  (
    await api.send('POST', 'tenants/acme/tokens', {
      token: admin,
      body: { name: `t${(count += 1)}`, ...grant },
    })
  ).body;

beforeAll(async () => {
  factory = await WebhookReceiver.start();
  factory.respond = (response) => response.end(JSON.stringify({ id: 'a'.repeat(64) }));
  api = await createTestApi({ IMAGE_FACTORY_URL: factory.url });
  admin = await api.token('acme', 'admin');
  for (const name of ['prod', 'pr-1']) {
    expect((await post('sync', admin, templateOf(name, SECRET))).body).toMatchObject({ kind: 'create' });
  }
  await api.sql.query('UPDATE clusters SET bootstrapped_at = now()');
});
afterAll(() => Promise.all([api.close(), factory.stop()]));

const CHANGED = templateOf('prod', 'other');
const REFUSED = templateOf('prod', 'other', '10.9.0.0/16');

test('an operator sees the stored text, so the checks for it can fail', async () => {
  expect((await post('preview', admin, CHANGED)).text).toContain(`Namespace ${SECRET}`);
  expect((await post('preview', admin, REFUSED)).text).toContain(SUBNET);
});

test.each([
  { role: 'guest' },
  { role: 'viewer' },
  { role: 'viewer', clusters: ['pr-1'] },
  { role: 'operator', clusters: ['pr-*'] },
])('%j with the right sees what changes, but no stored text and no token', async (grant) => {
  const { token } = await createToken({ ...grant, preview: true });
  const { body } = await post('preview', token, CHANGED);
  expect(body).toMatchObject({
    action: 'update',
    violations: [],
    reduced: true,
    token: null,
    effects: [{ kind: 'destroy' }],
  });
  expect(body.fields.map(({ path }: { path: string }) => path)).toEqual(
    expect.arrayContaining([
      'ControlPlane.patches[env]',
      'Cluster.kubernetes.manifests[base]',
      'Cluster.kubernetes.healthchecks[smoke]',
    ]),
  );
  expect((await post('preview', token, REFUSED)).body.action).toBe('refused');
  const emptied = `${CHANGED.split('annotations')[0]}talos: {version: v1.13.9}\nkubernetes: {version: v1.36.2}\n---\nkind: ControlPlane\nmachines: [${machinesOf('prod')}]`;
  for (const template of [CHANGED, REFUSED, emptied]) {
    for (const verb of ['preview', 'validate']) {
      const { text, status } = await post(verb, token, template);
      expect([status === 403 || status === 404, text]).toEqual([false, expect.not.stringContaining(SECRET)]);
      expect(template.includes(SUBNET) || !text.includes(SUBNET)).toBe(true);
    }
  }
  expect([403, 404]).toContain((await post('sync?dryRun=true', token, CHANGED)).status);
  expect([403, 404]).toContain((await post('sync', token, CHANGED)).status);
  expect([403, 404]).toContain(
    (await api.send('GET', 'tenants/acme/clusters/prod/template', { token })).status,
  );
});

test("without the right, a viewer gets no preview and no stored text, and a prefix no other cluster's", async () => {
  const viewer = (await createToken({ role: 'viewer' })).token;
  expect((await post('preview', viewer, CHANGED)).status).toBe(403);
  for (const template of [CHANGED, REFUSED]) {
    expect((await post('validate', viewer, template)).text).not.toMatch(/hunter2|10\.177/);
  }
  const { token } = await createToken({ role: 'operator', clusters: ['pr-*'] });
  expect((await post('preview', token, CHANGED)).status).toBe(403);
});

test('a preview is full where the role allows it, and the right opens no other route or tenant', async () => {
  const { token } = await createToken({ role: 'operator', clusters: ['pr-*'], preview: true });
  for (const template of [templateOf('pr-1', 'other'), managedTemplate('pr-2')]) {
    const { body } = await post('preview', token, template);
    expect(body).toMatchObject({ reduced: false, token: expect.any(String) });
  }
  expect((await post('preview', token, managedTemplate('staging'))).body).toMatchObject({
    action: 'create',
    token: null,
  });
  expect((await api.send('GET', 'tenants/acme/clusters/prod', { token })).status).toBe(404);
  const body = { template: CHANGED };
  expect((await api.send('POST', 'tenants/globex/templates:preview', { token, body })).status).toBe(404);
});

test('a preview outside the role says the same of a backup that exists and of one that does not', async () => {
  const { rows } = await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, managed, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
     SELECT gen_random_uuid(), tenant_id, id, name, false, now(), 'schedule', 544, 200, 'ab', '1.8.2', '1.31.1', now()
     FROM clusters WHERE name = 'prod' RETURNING id, cluster_id`,
  );
  const [{ id, cluster_id: clusterId }] = rows;
  const copyOf = (name: string, snapshot: string): string =>
    `${managedTemplate(name)}bootstrapSpec: {clusterUUID: ${clusterId}, snapshot: ${snapshot}}\n`;
  const { token } = await createToken({ role: 'operator', clusters: ['pr-*'], preview: true });
  const real = await post('preview', token, copyOf('copy', id));
  expect(real.body.warnings).toContainEqual(expect.objectContaining({ code: 'BACKUP_NOT_CHECKED' }));
  expect((await post('preview', token, copyOf('copy', clusterId))).body).toEqual(real.body);
  expect((await post('preview', token, copyOf('pr-copy', id))).body.action).toBe('refused');
});

test("an admin grants and withdraws the right, also for a job's running login, and the audit log shows it", async () => {
  const { name, token } = await createToken({ role: 'viewer', preview: true });
  const change = (body: object): Promise<Answered> =>
    api.send('PATCH', `tenants/acme/tokens/${name}`, { token: admin, body });
  expect((await change({ ttlSeconds: 600 })).body.preview).toBe(true);
  await change({ preview: false });
  expect((await post('preview', token, CHANGED)).status).toBe(403);
  const { rows } = await api.sql.query(`SELECT detail FROM audit_events WHERE action = 'token.update'`);
  expect(rows).toContainEqual({
    detail: expect.objectContaining({ preview: false, former: expect.objectContaining({ preview: true }) }),
  });

  const { login } = await logInJob(api, 'acme', { role: 'viewer', preview: true });
  expect((await post('preview', login, CHANGED)).status).toBe(200);
  const [binding] = (await api.send('GET', 'tenants/acme/role-bindings', { token: admin })).body.items;
  await api.send('PATCH', `tenants/acme/role-bindings/${binding.id}`, {
    token: admin,
    body: { preview: false },
  });
  expect((await api.send('GET', 'whoami', { token: login })).body.preview).toBe(false);
  expect((await post('preview', login, CHANGED)).status).toBe(403);
});
