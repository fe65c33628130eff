/** What a support session reaches through the Talos API proxy, and that nobody else gets the same. */
import { once } from 'node:events';
import { connect, type IncomingHttpStatusHeader } from 'node:http2';
import { followRecipe } from '../support/follow-recipe';
import { recipe } from '../support/leak-recipes';
import { MACHINE } from '../support/raw-machine';
import { until } from '../support/simulated-cloud';
import { contextOf, TalosconfigClient } from '../support/talosconfig-client';
import type { Answered } from '../support/api';
import { TalosProxyFixture } from '../support/talos-proxy-fixture';

const VERSION = `${MACHINE}Version`;
const PODS = '/api/v1/pods';
/** These machines have no API server, so an admitted request ends with this status. */
const ADMITTED = 503;
const reason = 'etcd answers slowly';
let world: TalosProxyFixture;
let staff: string;
let session: { id: string; token: string };
let talosconfig: string;

const post = (path: string, token: string, body: object = {}): Promise<Answered> =>
  world.api.send('POST', `tenants/acme/${path}`, { token, body });
const elevate = (...clusters: string[]): Promise<Answered> =>
  post(`support-sessions/${session.id}:elevate`, staff, { reason, clusters });

beforeAll(async () => {
  world = await TalosProxyFixture.start();
  await world.api.sql.query('UPDATE machines SET kubernetes_endpoint = talos_endpoint');
  staff = await world.api.token('platform', 'platform-admin');
  session = (await post('support-sessions', staff, { reason, clusters: ['shop', 'other'] }))
    .body as typeof session;
  await world.api.sql.query("UPDATE clusters SET managed = false WHERE name = 'other'");
  talosconfig = (await post('clusters/shop/support/talosconfig', session.token)).body.talosconfig as string;
});
afterAll(() => world.stop());

/** The status of a Kubernetes request with the certificate of a talosconfig, or with none. */
async function kubernetes(
  config: string | undefined,
  path = PODS,
  method = 'GET',
): Promise<number | undefined> {
  const { endpoints, ca, crt, key } = contextOf(config ?? talosconfig);
  const client = connect(`https://${endpoints[0]}`, {
    ca: atob(ca),
    servername: '',
    ...(config !== undefined && { cert: atob(crt), key: atob(key) }),
  });
  try {
    const [headers] = (await once(
      client.request({ ':method': method, ':path': path }).end(),
      'response',
    )) as [IncomingHttpStatusHeader];
    return headers[':status'];
  } finally {
    client.destroy();
  }
}
const becomes = (status: number): Promise<boolean> =>
  until(`status ${status}`, async () => (await kubernetes(talosconfig)) === status);

test('talosctl reads managed machines only, and both audit logs show it', async () => {
  const client = world.client(talosconfig);
  expect(await client.refusal(VERSION, { node: 'shop-cp-1' })).toBe('OK');
  for (const method of ['Reboot', 'EtcdSnapshot', 'Read', 'Unknown']) {
    expect(await client.refusal(MACHINE + method, { node: 'shop-cp-1' })).toContain('read-only');
  }
  for (const node of ['worker-1', 'other-cp', 'their-worker']) {
    expect(await client.refusal(VERSION, { node })).toContain('NOT_FOUND');
  }
  expect((await post('clusters/other/support/talosconfig', session.token)).status).toBe(403);
  const withToken = world.keep(TalosconfigClient.withToken(talosconfig, session.token, 'other'));
  expect(await withToken.refusal(VERSION, { node: 'other-cp' })).toContain('NOT_FOUND');
  expect(Object.values(world.machines).flatMap(({ received }) => received)).toMatchObject([
    { method: VERSION, metadata: { 'talos-role': 'os:reader' } },
  ]);
  expect((await world.trail()).filter(({ outcome }) => outcome === 'allowed')).toHaveLength(2);
});

test("resources are closed where Talos would show the autoscaler's keys", async () => {
  const isClosed = async (): Promise<boolean> =>
    (await world.client(talosconfig).refusal('/cosi.resource.State/List', { node: 'shop-cp-1' })).includes(
      'the keys of the autoscaler',
    );
  const run = (talosVersion: string): Promise<unknown> =>
    world.api.sql.query("UPDATE machines SET facts = $1 WHERE hostname = 'shop-cp-1'", [{ talosVersion }]);
  await run('1.13.3');
  expect(await isClosed()).toBe(false);
  const workers = [{ source: { kind: 'class', autoscale: { min: 0, max: 1 } } }];
  const { rows } = await world.api.sql.query("SELECT spec FROM clusters WHERE name = 'shop'");
  const store = (spec: object): Promise<unknown> =>
    world.api.sql.query("UPDATE clusters SET spec = $1 WHERE name = 'shop'", [spec]);
  const [{ spec }] = rows as [{ spec: object }];
  await store({ ...spec, workers });
  await until('resources are closed', isClosed);
  await run('1.13.4');
  await until('resources are open', async () => !(await isClosed()));
  await store(spec);
});

test('dmesg does not show the token with which a managed machine joined', async () => {
  const dmesg = await world.client(talosconfig).call(`${MACHINE}Dmesg`, { node: 'shop-cp-1' });
  expect(String(dmesg)).toMatch(/jointoken=[\w-]+\.x{22}$/);
});

test("kubectl gets nothing without a certificate, or with a tenant's", async () => {
  expect(await kubernetes(undefined)).toBe(401);
  expect(await kubernetes(await world.talosconfig('acme', 'admin'))).toBe(403);
});

test('kubectl needs elevation on that cluster, and then only reads', async () => {
  expect(await kubernetes(talosconfig)).toBe(403);
  await elevate('shop');
  await becomes(ADMITTED);
  expect(await kubernetes(talosconfig, '/api/v1/secrets?limit=1')).toBe(403);
  expect(await kubernetes(talosconfig, PODS, 'POST')).toBe(403);
  await elevate('other');
  await becomes(403);
});

test("a session's token and certificate are refused once the tenant ends it", async () => {
  const { id, token } = (await post('support-sessions', staff, { reason, clusters: ['shop'] }))
    .body as typeof session;
  const issue = (): Promise<Answered> => post('clusters/shop/support/talosconfig', token);
  const client = world.client((await issue()).body.talosconfig as string);
  const answer = (): Promise<string> => client.refusal(VERSION, { node: 'shop-cp-1' });
  expect(await answer()).toBe('OK');
  await followRecipe(world.api, recipe('Support session', { SESSION: id }));
  expect((await issue()).status).toBe(401);
  await until('the certificate is refused', async () => (await answer()).includes('UNAUTHENTICATED'));
});

test('access ends when the session expires', async () => {
  await world.api.sql.query('UPDATE support_sessions SET expires_at = now()');
  await becomes(401);
  expect(await world.client(talosconfig).refusal(VERSION, { node: 'shop-cp-1' })).toContain(
    'UNAUTHENTICATED',
  );
});
