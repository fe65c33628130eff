import { createTestApi, type Answered, type TestApi, managedTemplate } from '../support/api';

describe('quotas', () => {
  let api: TestApi;
  let admin: string;
  let staff: string;
  beforeAll(async () => {
    api = await createTestApi();
    admin = await api.token('acme', 'admin');
    staff = await api.token('platform', 'platform-admin');
  });
  afterAll(() => api.close());

  const set = (body: object): Promise<Answered> =>
    api.send('PUT', 'tenants/acme/quota', { token: staff, body });
  const sync = (name: string): Promise<Answered> =>
    api.send('POST', 'tenants/acme/templates:sync', {
      token: admin,
      body: { template: managedTemplate(name) },
    });
  const codes = (answers: readonly Answered[]): unknown =>
    answers.map(({ status, body }) => (status < 300 ? 'made' : body.code)).sort();

  test('the platform sets them, the tenant sees them, and managed machines do not count', async () => {
    expect((await set({ clusters: 2 })).body.clusters).toEqual({ limit: 2, used: 0 });
    expect((await sync('one')).status).toBe(202);
    const seen = await api.send('GET', 'tenants/acme/quota', { token: await api.token('acme', 'viewer') });
    expect(seen.body).toMatchObject({ clusters: { limit: 2, used: 1 }, machines: { used: 0 } });
    expect((await api.send('PUT', 'tenants/acme/quota', { token: admin, body: {} })).status).toBe(403);
  });

  test('exactly one of 50 concurrent creates gets the last free slot', async () => {
    // Retries, as a client does when a request times out waiting for the database.
    const insist = async (name: string): Promise<Answered> => {
      const answer = await sync(name);
      return answer.status === 503 ? insist(name) : answer;
    };
    const answers = await Promise.all(Array.from({ length: 50 }, (_, n) => insist(`at-once-${n}`)));
    expect(codes(answers)).toEqual([...Array.from({ length: 49 }, () => 'QUOTA_EXCEEDED'), 'made']);
    expect((await api.sql.query('SELECT count(*)::int AS n FROM clusters')).rows).toEqual([{ n: 2 }]);
    expect((await sync('one')).status).toBe(202);
    const body = { template: managedTemplate('one-more') };
    const preview = await api.send('POST', 'tenants/acme/templates:preview', { token: admin, body });
    expect(preview.body.code).toBe('QUOTA_EXCEEDED');
  });

  test('tokens count until they are revoked', async () => {
    const { used } = (await set({ tokens: 0 })).body.tokens as { used: number };
    await set({ tokens: used + 1 });
    const make = (name: string): Promise<Answered> =>
      api.send('POST', 'tenants/acme/tokens', { token: admin, body: { name, role: 'viewer' } });
    expect(codes([await make('first'), await make('second')])).toEqual(['QUOTA_EXCEEDED', 'made']);
    await api.send('DELETE', 'tenants/acme/tokens/first', { token: admin });
    expect((await make('second')).status).toBe(201);
  });
});
