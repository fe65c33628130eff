/** Tests a tenant's rate limits, as its clients see them. */
import { createTestApi, type Answered, type TestApi } from '../support/api';

describe('the rate limit', () => {
  let api: TestApi;
  beforeAll(async () => {
    api = await createTestApi({ REQUESTS_PER_SECOND: '0.5' });
    // The clock stands still, so that no allowance refills.
    jest.spyOn(performance, 'now').mockReturnValue(performance.now());
  });
  afterAll(async () => {
    jest.restoreAllMocks();
    await api.close();
  });

  test('applies per tenant across its tokens, and separately to reads and writes', async () => {
    const one = await api.token('acme', 'admin');
    const two = await api.token('acme', 'viewer');
    const theirs = await api.token('globex', 'viewer');
    const read = (token: string, tenant = 'acme'): Promise<Answered> =>
      api.send('GET', `tenants/${tenant}/clusters`, { token });
    const answers: Answered[] = [];
    for (let n = 0; n < 6; n += 1) {
      answers.push(await read(n % 2 === 0 ? one : two));
    }
    expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 200, 200, 429]);
    expect(answers[0]?.headers).toMatchObject({
      'ratelimit-limit': '5',
      'ratelimit-remaining': '4',
      'ratelimit-reset': '0',
    });
    const refused = answers.at(-1);
    expect(refused?.body).toMatchObject({
      code: 'RATE_LIMITED',
      detail: 'this tenant exceeded its rate limit for reads',
    });
    expect(Number(refused?.headers['retry-after'])).toBeGreaterThan(0);
    expect((await read(theirs, 'globex')).status).toBe(200);
    const change = await api.send('POST', 'tenants/acme/tokens', {
      token: one,
      body: { name: 'a', role: 'viewer' },
    });
    expect(change.status).toBe(201);
  });

  test('applies to public routes and logins without blocking signed-in browsers', async () => {
    const body = { token: await api.token('globex', 'viewer') };
    const { status, headers } = await api.send('POST', 'session', { body });
    expect([status, (await api.send('GET', 'auth/issuers')).status]).toEqual([201, 429]);
    const browser = { headers: { cookie: headers['set-cookie']?.split(';')[0] ?? '' } };
    expect((await api.send('GET', 'whoami', browser)).status).toBe(200);
    expect((await api.send('GET', 'session', browser)).status).toBe(200);
    expect((await api.send('GET', 'session')).status).toBe(429);
  });

  test('for unauthenticated clients applies per address without blocking known tokens', async () => {
    const known = await api.token('globex', 'viewer');
    const unknown = await api.token('globex', 'viewer');
    const ask = async (token?: string): Promise<string> => {
      const { status, body } = await api.send('GET', 'whoami', { token });
      return `${status} ${body.code ?? ''}`.trim();
    };
    expect(await ask(known)).toBe('200');
    const atOnce = await Promise.all(['qt_a', 'qt_b', 'qt_c'].map(ask));
    expect(atOnce.sort()).toEqual(['401 TOKEN_INVALID', '429 RATE_LIMITED', '429 RATE_LIMITED']);
    expect(await ask()).toBe('429 RATE_LIMITED');
    expect([await ask(known), await ask(unknown)]).toEqual(['200', '429 RATE_LIMITED']);
  });

  test('counts an IPv6 /64 as one client', async () => {
    const statuses: number[] = [];
    for (const remoteAddress of ['2001:db8:1:2::1', '2001:db8:1:2:9::1', '2001:db8:1:3::1']) {
      for (const url of ['/api/v1/whoami', '/api/v1/auth/issuers']) {
        statuses.push((await api.app.inject({ url, remoteAddress })).statusCode);
      }
    }
    expect(statuses).toEqual([401, 200, 429, 429, 401, 200]);
  });
});
