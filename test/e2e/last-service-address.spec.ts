/** Two tenants compete for a range of one service address, with a real agent and a server that is killed. */
import { Client } from 'pg';
import { Installation, READY_MS, until } from './support/installation';

const ADDRESS = '192.0.2.200';
const TENANTS = ['demo', 'rival'];
const TEMPLATE = `kind: Cluster
name: shop
kubernetes: { version: v1.35.2 }
talos: { version: v1.13.9 }
features: { serviceAddresses: 1 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
kind: Workers
name: web
machineClass: { name: small, size: 1 }
`;

let installation: Installation;
const tokens = new Map<string, string>();

const post = (path: string, body: object, token?: string): ReturnType<Installation['api']> =>
  installation.api(path, { method: 'POST', body: JSON.stringify(body) }, token);

beforeAll(async () => {
  installation = await Installation.start({ SIMULATOR_SERVICE_ADDRESSES: `${ADDRESS}-${ADDRESS}` });
  const { token, operatorToken } = installation.quickstart;
  await post('/tenants', { name: 'rival' }, operatorToken);
  const { body } = await post('/tenants/rival/tokens', { name: 'first', role: 'admin' }, operatorToken);
  tokens.set('demo', token).set('rival', (body as { token: string }).token);
  await until('the agent has reported its firewalls', READY_MS, async () =>
    (await installation.sql('SELECT FROM service_ranges WHERE unverified_since IS NULL')).at(0),
  );
}, READY_MS);
afterAll(() => installation.remove(), READY_MS);

async function ask(tenant: string): Promise<string> {
  const path = `/tenants/${tenant}/templates:sync`;
  const { status, body } = await post(path, { template: TEMPLATE }, tokens.get(tenant));
  return status === 202 ? 'accepted' : (body as { code: string }).code;
}

const untilApiAnswers = (): Promise<true> =>
  until('the API answers', READY_MS, async () =>
    (await installation.api('/tenants/demo/clusters')).status === 200 ? true : undefined,
  );

/** Starts both syncs, and kills the server while their transactions wait for the range's lock. */
async function killDuringSyncs(): Promise<string[]> {
  const blocker = new Client({ connectionString: installation.databaseUrl });
  await blocker.connect();
  try {
    await blocker.query('BEGIN; SELECT FROM service_ranges FOR UPDATE');
    const asked = Promise.all(TENANTS.map((tenant) => ask(tenant).catch(() => 'interrupted')));
    await until('both syncs wait', READY_MS, async () =>
      (
        await installation.sql(
          `SELECT FROM pg_locks WHERE NOT granted AND pid IN (
             SELECT pid FROM pg_stat_activity WHERE usename = 'quorate_app')`,
        )
      ).at(1),
    );
    await installation.killAndAwaitRestart('server');
    return await asked;
  } finally {
    await blocker.end();
  }
}

test(
  'one of two tenants gets the last address, although the server is killed during and after their requests',
  async () => {
    expect(await killDuringSyncs()).toEqual(['interrupted', 'interrupted']);
    await untilApiAnswers();
    const answers = await Promise.all(TENANTS.map(ask));
    expect([...answers].sort()).toEqual(['SERVICE_ADDRESSES_UNAVAILABLE', 'accepted']);

    await installation.killAndAwaitRestart('server');
    await untilApiAnswers();
    expect(await Promise.all(TENANTS.map(ask))).toEqual(answers);
    const winner = TENANTS[answers.indexOf('accepted')] ?? '';
    await until('the address is active', READY_MS, async () => {
      const path = `/tenants/${winner}/clusters/shop/service-addresses`;
      const { body } = await installation.api(path, {}, tokens.get(winner));
      expect(body).toMatchObject({ items: [{ address: ADDRESS, state: 'Active' }] });
      return true;
    });
    expect(await installation.sql('SELECT address FROM service_addresses')).toEqual([{ address: ADDRESS }]);
  },
  2 * READY_MS,
);
