/** The routes and jobs that serve a cluster by its ID: the audit receiver with its delivery, and the public issuer. */
import { PassThrough } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { AuditBatchRepository } from '../../src/modules/logs/audit-batch.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { AuditDelivery } from '../../src/modules/logs/audit-delivery';
import { auditTokenOf } from '../../src/reconcile/cluster/config/audit-token';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { createTestApi, managedTemplate, TENANTS, type TestApi, type TestTenant } from '../support/api';
import { doctor } from '../support/doctor';
import { until } from '../support/simulated-cloud';

let api: TestApi;
let batches: AuditBatchRepository;
const clusters = {} as Record<TestTenant, { id: string; token: string; operator: string }>;

const template = (features: string) =>
  managedTemplate('shop').replace('v1.8.2', 'v1.13.9').replace('v1.31.1', `v1.34.3\nfeatures: {${features}}`);
const sync = (tenant: TestTenant, features: string, route = 'sync') =>
  api.send('POST', `tenants/${tenant}/templates:${route}`, {
    token: clusters[tenant].operator,
    body: { template: template(features) },
  });
const post = (tenant: TestTenant, token: string, ...items: object[]) =>
  api.send('POST', `kubernetes-audit/${clusters[tenant].id}`, { token, body: { items } });
const postRaw = (
  tenant: TestTenant,
  token: string,
  payload: string | Buffer | PassThrough,
  length?: number,
) =>
  api.app.inject({
    method: 'POST',
    url: `/api/v1/kubernetes-audit/${clusters[tenant].id}`,
    headers: {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      ...(length !== undefined && { 'content-length': length }),
    },
    payload,
  });
const read = async (tenant: TestTenant, cursor = '') =>
  (
    await api.send(
      'GET',
      `tenants/${tenant}/clusters/shop/logs?component=audit&cursor=${encodeURIComponent(cursor)}`,
      { token: clusters[tenant].operator },
    )
  ).body;
const textsOf = ({ lines }: { lines: { text: string }[] }) => lines.map(({ text }) => text);

beforeAll(async () => {
  api = await createTestApi();
  batches = new AuditBatchRepository(api.app.get(SystemPrisma));
  const secrets = api.app.get(ClusterSecrets);
  for (const tenant of TENANTS) {
    clusters[tenant] = { id: '', token: '', operator: await api.token(tenant, 'operator') };
    await sync(tenant, 'auditLog: changes');
    const { id } = (
      await api.send('GET', `tenants/${tenant}/clusters/shop`, { token: clusters[tenant].operator })
    ).body;
    await secrets.ensure(id, '1.13.9');
    Object.assign(clusters[tenant], { id, token: auditTokenOf(await secrets.load(id)) });
    await api.sql.query(
      `INSERT INTO backup_buckets (id, tenant_id, endpoint, region, bucket, access_key_id, since) VALUES (gen_random_uuid(), $1, '', '', '', '', now())`,
      [api.tenantIds[tenant]],
    );
  }
});
beforeEach(() => api.sql.query('TRUNCATE kubernetes_audit_batches, kubernetes_audit_losses'));
afterAll(() => api.close());

test("another cluster's token, an API token and no token are refused, and store nothing", async () => {
  for (const token of [clusters.globex.token, clusters.acme.operator, 'none']) {
    expect((await post('acme', token, { auditID: 'forged' })).status).toBe(401);
  }
  expect(textsOf(await read('acme'))).toEqual([]);
});

test("a tenant reads and follows its own cluster's events, without source addresses", async () => {
  await post('acme', clusters.acme.token, { auditID: 'a', sourceIPs: ['10.0.0.1'] });
  await post('globex', clusters.globex.token, { auditID: 'g' });
  const first = await read('acme');
  await post('acme', clusters.acme.token, { auditID: 'b' });
  expect([textsOf(first), textsOf(await read('acme', first.cursor))]).toEqual([
    ['{"auditID":"a"}'],
    ['{"auditID":"b"}'],
  ]);
});

test('events of more than 4 MB are read in pages, and the first says that it leaves some out', async () => {
  const ids = ['first', ...Array.from({ length: 5 }, (_, index) => `large-${index}`)];
  for (const auditID of ids) {
    await post('acme', clusters.acme.token, { auditID, requestObject: 'x'.repeat(1_000_000) });
  }
  await post('globex', clusters.globex.token, { auditID: 'g' });
  const newest = await read('acme');
  expect(newest.warnings).toEqual([expect.stringContaining('Earlier events are left out')]);
  const path = `tenants/acme/clusters/shop/logs?component=audit&before=${newest.earlier}`;
  const rest = (await api.send('GET', path, { token: clusters.acme.operator })).body;
  expect([rest.earlier, rest.warnings]).toEqual([undefined, []]);
  expect([...textsOf(rest), ...textsOf(newest)].map((text) => JSON.parse(text).auditID)).toEqual(ids);
});

test('a cluster whose audit log is on and empty is named by doctor and in its own log, until an event arrives', async () => {
  const env = {
    DATABASE_URL: api.database.appUrl,
    DATABASE_SYSTEM_URL: api.database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
  };
  await api.sql.query("UPDATE clusters SET state = 'Ready', observed_generation = generation");
  await post('globex', clusters.globex.token, { auditID: 'g' });
  expect(await doctor(env)).toMatch(/1 cluster has sent no audit event in the last hour: acme\/shop\./);
  expect((await read('acme')).warnings).toEqual([expect.stringContaining('The audit log is on, but')]);
  await post('acme', clusters.acme.token, { auditID: 'a' });
  expect(await doctor(env)).not.toContain('audit');
  expect((await read('acme')).warnings).toEqual([]);
});

test('an event with a NUL and the key __proto__ is kept, so that no request can suppress its batch', async () => {
  const text = '{"user":{"extra":{"__proto__":["\\u0000"]}}}';
  expect((await post('acme', clusters.acme.token, JSON.parse(text))).status).toBe(200);
  expect(textsOf(await read('acme'))).toEqual([text]);
});

test('an event whose request is nested 9,000 levels deep loses that request, and its batch is kept', async () => {
  const deep = '['.repeat(9000) + ']'.repeat(9000);
  const { status } = await api.send('POST', `kubernetes-audit/${clusters.acme.id}`, {
    token: clusters.acme.token,
    headers: { 'content-type': 'application/json' },
    body: `{"items":[{"auditID":"a","requestObject":${deep}},{"auditID":"b"}]}`,
  });
  expect([status, ...textsOf(await read('acme'))]).toEqual([
    200,
    expect.stringMatching(/^\{"auditID":"a"/),
    '{"auditID":"b"}',
  ]);
});

test("an API server's largest batch, 200 events of 100 KB, is kept whole and in order", async () => {
  const requestObject = { values: Array.from({ length: 10_000 }, () => ({ a: ']' })) };
  const items = Array.from({ length: 200 }, (_, auditID) => ({ auditID, requestObject }));
  expect((await post('acme', clusters.acme.token, ...items)).status).toBe(200);
  const { rows } = await api.sql.query<{ body: Buffer }>(
    'SELECT body FROM kubernetes_audit_batches ORDER BY seq',
  );
  const lines = rows.flatMap(({ body }) => gunzipSync(body).toString().trim().split('\n'));
  expect(lines.map((line, index) => line === JSON.stringify(items[index]))).toEqual(Array(200).fill(true));
});

test('a patch that is not valid UTF-8 is kept with a replacement character, and so is its batch', async () => {
  const body = Buffer.from('{"items":[{"requestObject":"\xff"},{"auditID":"b"}]}', 'latin1');
  expect([
    (await postRaw('acme', clusters.acme.token, body)).statusCode,
    ...textsOf(await read('acme')),
  ]).toEqual([200, '{"requestObject":"\ufffd"}', '{"auditID":"b"}']);
});

test.each([
  ['cut off', '{"items":[{"auditID":"a"},', 400],
  ['beyond 21 MiB', `{"items":[{"auditID":"${'a'.repeat(21 * 1024 * 1024)}"}]}`, 413],
])("a batch that is %s is refused, which its tenant's log says and no other", async (_, body, status) => {
  expect((await postRaw('acme', clusters.acme.token, body)).statusCode).toBe(status);
  await until('the refusal is shown', async () =>
    (await read('acme')).warnings.join().includes(`HTTP ${status}`),
  );
  expect(textsOf(await read('acme'))).toEqual([]);
  expect((await read('globex')).warnings.join()).not.toContain('refused');
});

test('a body with a wrong token is refused before it is parsed, and the tenant sees no refusal', async () => {
  expect((await postRaw('acme', clusters.globex.token, '{not JSON')).statusCode).toBe(401);
  expect((await read('acme')).warnings.join()).not.toContain('refused');
});

test("a cluster whose uploads stall is refused a ninth batch, while another cluster's batch is stored", async () => {
  const stalled = Array.from({ length: 9 }, () => new PassThrough());
  const answers = stalled.map((body) => postRaw('acme', clusters.acme.token, body, 12));
  expect((await Promise.race(answers)).statusCode).toBe(429);
  expect((await post('globex', clusters.globex.token, { auditID: 'g' })).status).toBe(200);
  stalled.forEach((body) => body.end('{"items":[]}'));
  expect((await Promise.all(answers)).filter(({ statusCode }) => statusCode === 200)).toHaveLength(8);
  await until('the refusal is shown', async () => (await read('acme')).warnings.join().includes('HTTP 429'));
});

test('staff read the events only in a support session that is elevated on the cluster', async () => {
  const staff = await api.token('platform', 'platform-admin');
  const statusFor = async (token: string) =>
    (await api.send('GET', 'tenants/acme/clusters/shop/logs?component=audit', { token })).status;
  const sent = { token: staff, body: { reason: 'to find out who deleted a pod', clusters: ['shop'] } };
  const { id, token } = (await api.send('POST', 'tenants/acme/support-sessions', sent)).body;
  expect([await statusFor(staff), await statusFor(token)]).toEqual([403, 403]);
  await api.send('POST', `tenants/acme/support-sessions/${id}:elevate`, sent);
  expect(await statusFor(token)).toBe(200);
});

test("a bucket that hangs delays no other tenant's delivery, and its events are counted when they expire", async () => {
  const delivered: string[] = [];
  let fail = (_why: string): void => undefined;
  const deliver = async (tenantId: string, name: string, content: Uint8Array) =>
    tenantId === api.tenantIds.acme
      ? new Promise<string>((resolve) => (fail = resolve))
      : void delivered.push(`${name.split('/')[1]} ${gunzipSync(content).toString()}`);
  const delivery = new AuditDelivery(batches, { deliver }, (error) => delivered.push(String(error)));
  await post('acme', clusters.acme.token, { auditID: 'a' }, { auditID: 'b' });
  for (const auditID of ['g', 'h']) {
    await post('globex', clusters.globex.token, { auditID });
    await until('it is delivered', () =>
      delivery.poll().then(() => delivered.join().includes(`"${auditID}"`)),
    );
  }
  expect(delivered).toEqual(['g', 'h'].map((id) => `${clusters.globex.id} {"auditID":"${id}"}\n`));

  fail('the bucket is unreachable');
  await until('the failure is shown', async () =>
    (await read('acme')).warnings.join().includes('is unreachable'),
  );
  await api.sql.query(`UPDATE kubernetes_audit_batches SET received_at = now() - interval '2 hours'`);
  expect([await batches.prune(), textsOf(await read('globex')), textsOf(await read('acme')).length]).toEqual([
    0,
    [],
    2,
  ]);
  await api.sql.query(`UPDATE kubernetes_audit_batches SET received_at = now() - interval '25 hours'`);
  expect(await batches.prune()).toBe(2);
  expect((await read('acme')).warnings).toContain('2 events were dropped before reaching your bucket.');
});

test('a cluster beyond 32 MiB loses its oldest batches, and another cluster none', async () => {
  await post('globex', clusters.globex.token, { auditID: 'g' });
  for (const events of [1, 10, 100]) {
    await batches.append(clusters.acme.id, events, Buffer.alloc(12 * 1024 * 1024));
  }
  expect([await batches.prune(), await batches.losses(clusters.globex.id)]).toEqual([1, { dropped: 0 }]);
});

test('only a cluster with workload identity has a public issuer, which may be cached, serves no private key and cannot be turned off', async () => {
  const get = (tenant: TestTenant, path: string) => api.send('GET', `issuers/${clusters[tenant].id}/${path}`);
  const preview = await sync('acme', 'auditLog: changes, workloadIdentity: true', 'preview');
  expect(preview.body.groups).toMatchObject([
    { effect: 'live', diff: expect.stringContaining('service-account-issuer') },
  ]);
  await sync('acme', 'workloadIdentity: true');
  expect((await get('acme', '.well-known/openid-configuration')).body.issuer).toContain(clusters.acme.id);
  expect(Object.keys((await get('acme', 'keys')).body.keys[0]).sort()).toEqual([
    'alg',
    'e',
    'kid',
    'kty',
    'n',
    'use',
  ]);
  expect((await get('globex', 'keys')).status).toBe(404);
  const cachingOf = async (tenant: TestTenant, path: string) =>
    (await get(tenant, path)).headers['cache-control'];
  expect([
    await cachingOf('acme', '.well-known/openid-configuration'),
    await cachingOf('acme', 'keys'),
    await cachingOf('globex', 'keys'),
  ]).toEqual(['public, max-age=3600', 'public, max-age=3600', 'no-store']);
  expect((await sync('acme', '')).body.errors).toMatchObject([{ code: 'WORKLOAD_IDENTITY_IMMUTABLE' }]);
});

test('the public issuer lists a new signing key before it signs, and the old one until the last phase', async () => {
  const { id } = clusters.acme;
  await sync('acme', 'workloadIdentity: true');
  const listed = async (): Promise<string[]> =>
    (await api.send('GET', `issuers/${id}/keys`)).body.keys.map(({ kid }: { kid: string }) => kid);
  const scope = { trustdToken: true, discoveryIdentity: false, aggregatorCa: true, signingKey: true };
  const phases = [await listed()];
  for (const revision of [0, 1, 2]) {
    await api.app.get(ClusterSecrets).turn(id, revision, scope, async () => true);
    phases.push(await listed());
  }
  const [old, fresh] = phases[1] ?? [];
  expect(fresh).not.toBe(old);
  expect(phases).toEqual([[old], [old, fresh], [fresh, old], [fresh]]);
});
