/** `Idempotency-Key` when a request is interrupted. */
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { eventually } from '../support/reconcile-fixture';

let api: TestApi;
let admin: string;
beforeAll(async () => {
  api = await createTestApi();
  admin = await api.token('acme', 'admin');
  await api.sql.query(`
    CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'no'; END $$;
    CREATE TRIGGER unanswered BEFORE UPDATE ON idempotency_keys FOR EACH ROW
      WHEN (old.key LIKE 'unanswered%' AND new.status IS NOT NULL) EXECUTE FUNCTION fail()`);
});
afterAll(() => api.close());

const post = (key: string, path: string, body: object, token = admin): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token, body, headers: { 'idempotency-key': key } });
const createJoinToken = (key: string, provider: string): Promise<Answered> =>
  post(key, `providers/${provider}/join-tokens`, {});
const countJoinTokens = async (provider: string): Promise<number> =>
  (await api.send('GET', `tenants/acme/providers/${provider}/join-tokens`, { token: admin })).body.items
    .length as number;
const abandon = (key: string): Promise<unknown> =>
  api.sql.query(`UPDATE idempotency_keys SET created_at = created_at - interval '2 min' WHERE key = $1`, [
    key,
  ]);

test('a request that committed without storing its response is never repeated', async () => {
  await post('provider', 'providers', { name: 'rack' });
  expect((await createJoinToken('unanswered', 'rack')).status).toBe(201);
  expect((await createJoinToken('unanswered', 'rack')).body.code).toBe('IDEMPOTENCY_IN_PROGRESS');
  await abandon('unanswered');
  expect((await createJoinToken('unanswered', 'rack')).body.code).toBe('IDEMPOTENCY_RESPONSE_LOST');
  expect(await countJoinTokens('rack')).toBe(1);
});

test('the same holds for a cluster-scoped token', async () => {
  await post('sync', 'templates:sync', { template: managedTemplate('shop') });
  const scoped = await post('token', 'tokens', { name: 'ci', role: 'operator', clusters: ['shop'] });
  const pause = (): Promise<Answered> =>
    post('unanswered-pause', 'clusters/shop:pause', { reason: 'sale' }, scoped.body.token as string);
  expect((await pause()).status).toBe(200);
  await abandon('unanswered-pause');
  expect((await pause()).body.code).toBe('IDEMPOTENCY_RESPONSE_LOST');
});

test('a request that only read is repeated after its response was lost', async () => {
  const validate = (): Promise<Answered> =>
    post('unanswered-read', 'templates:validate', { template: managedTemplate('blog') });
  await validate();
  await abandon('unanswered-read');
  expect((await validate()).status).toBe(200);
});

test('of a stalled request and the retry that took over its key, only the retry takes effect', async () => {
  await post('slow-provider', 'providers', { name: 'slow' });
  const waiting = (count: number): Promise<unknown> =>
    eventually('the requests wait', async () => {
      const text = `SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE NOT granted AND datname = current_database()`;
      return (await api.sql.query(text)).rowCount === count;
    });
  await api.sql.query(`
    CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN new; END $$;
    CREATE TRIGGER stalled BEFORE INSERT ON provider_join_tokens FOR EACH ROW EXECUTE FUNCTION stall();
    SELECT pg_advisory_lock(7)`);
  const stalled = createJoinToken('stalled', 'slow');
  await waiting(1);
  await abandon('stalled');
  const retry = createJoinToken('stalled', 'slow');
  await waiting(2);
  await api.sql.query('SELECT pg_advisory_unlock(7)');
  expect([(await stalled).body.code, (await retry).status]).toEqual(['IDEMPOTENCY_IN_PROGRESS', 201]);
  expect((await createJoinToken('stalled', 'slow')).body).toEqual((await retry).body);
  expect(await countJoinTokens('slow')).toBe(1);
});
