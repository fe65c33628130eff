/** A sender without a credential cannot make the server parse a large body. */
import { createTestApi, type TestApi } from '../support/api';

let api: TestApi;

/** It is malformed, so that the answer tells whether it was parsed. */
const send = async (path: string, token?: string) =>
  (
    await api.send('POST', path, {
      ...(token !== undefined && { token }),
      headers: { 'content-type': 'application/json' },
      body: `[${'0,'.repeat(500_000)}`,
    })
  ).body.code;

beforeAll(async () => {
  api = await createTestApi();
});
afterAll(() => api.close());

test.each([
  ['a route that needs a token', 'tenants/acme/tokens', 'TOKEN_MISSING'],
  ['a route that does not exist', 'nowhere', 'TOKEN_MISSING'],
  ['a public route', 'invitations:accept', 'BODY_TOO_LARGE'],
])('1 MB without a token to %s is refused before it is parsed', async (_, path, code) => {
  expect(await send(path)).toBe(code);
});

test("1 MB with a tenant's token is parsed", async () => {
  expect(await send('tenants/acme/tokens', await api.token('acme', 'admin'))).toBe('BODY_MALFORMED');
});
