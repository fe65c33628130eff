/** Which older copies are told that they have their source's signing key, and who hears of it. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { SharedKeyRepository } from '../../src/modules/notifications/shared-key.repository';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { fixtureSecrets } from '../support/machine-config-fixtures';

let api: TestApi;
const tokens: Record<string, string> = {};
/** The signing key of each cluster that has secrets, by ID. */
const keys = new Map<string, string>();
const errors: unknown[] = [];

beforeAll(async () => {
  api = await createTestApi();
  tokens['acme'] = await api.token('acme', 'admin');
  tokens['globex'] = await api.token('globex', 'admin');
  tokens['platform'] = await api.token('platform', 'platform-admin');
  for (const [tenant, token] of Object.entries(tokens)) {
    await api.send('POST', `tenants/${tenant}/webhooks`, {
      token,
      body: { name: 'pager', url: 'https://ops.test/' },
    });
  }
});
afterAll(() => api.close());

/** Creates a cluster as release 0.8.0 did, and returns its ID. */
async function older(tenant: string, name: string, key?: string): Promise<string> {
  const body = { template: managedTemplate(name) };
  await api.send('POST', `tenants/${tenant}/templates:sync`, { token: tokens[tenant] ?? '', body });
  const { rows } = await api.sql.query(
    'UPDATE clusters SET signing_key_checked = NULL WHERE name = $1 AND signing_key_checked RETURNING id',
    [name],
  );
  if (key !== undefined) {
    keys.set(rows[0].id, key);
  }
  return rows[0].id;
}

async function load(id: string) {
  const k8sServiceAccountKey = keys.get(id) ?? '';
  if (k8sServiceAccountKey === 'unreadable') {
    throw new Error('cannot decrypt');
  }
  return { ...fixtureSecrets, certs: { ...fixtureSecrets.certs, k8sServiceAccountKey } };
}

/** Runs the job on three workers, and returns the new notifications as `RECEIVER COPY SOURCE`. */
async function warnings(): Promise<string[]> {
  const prisma = api.app.get(SystemPrisma);
  const secrets = { has: async (id: string) => keys.has(id), load };
  await Promise.all(
    [1, 2, 3].map(() => new SharedKeyRepository(prisma, secrets, (error) => errors.push(error)).warn()),
  );
  await api.publish();
  await queueNotifications(new NotificationRepository(prisma));
  const { rows } = await api.sql.query<{ warning: string }>(
    `DELETE FROM webhook_deliveries d USING tenants t WHERE t.id = d.tenant_id AND notification ->> 'type' = 'cluster.keys_exposed'
     RETURNING concat_ws(' ', t.name, notification #>> '{data,cluster}',
       substring(notification #>> '{data,detail}' FROM 'quorate cluster rotate-ca (\\S+) --replace-signing-key')) AS warning`,
  );
  return rows.map(({ warning }) => warning).sort();
}

test("only a copy's own tenant is told, once, which source to rotate", async () => {
  await older('acme', 'shop', 'first');
  await older('acme', 'blog', 'second');
  await older('acme', 'staging', 'first');
  await older('globex', 'other', 'first');
  expect([await warnings(), await warnings()]).toEqual([['acme staging shop'], []]);
});

test('a copy that has no secrets yet is checked once it has', async () => {
  const id = await older('acme', 'late');
  expect(await warnings()).toEqual([]);
  keys.set(id, 'second');
  expect(await warnings()).toEqual(['acme late blog']);
});

test("one tenant's unreadable secrets hold up no other tenant", async () => {
  await older('acme', 'broken', 'unreadable');
  await older('globex', 'twin', 'first');
  expect(errors).toEqual([]);
  expect([await warnings(), errors.length]).toEqual([['globex twin other'], 3]);
});
