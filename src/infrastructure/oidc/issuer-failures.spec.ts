/** Tests the reasons for failed logins, against a fake that gives Keycloak 26's answers. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { issueFromCompanyCa } from '../../../test/support/company-ca';
import { OidcIssuers } from '../../platform/config/oidc-issuers';
import { OidcIdentityProviders } from './oidc-identity-providers';

type Answer = [status: number, body: object];

const ISSUER = { name: 'corp', realm: 'tenants' } as const;
const DEVICE = {
  device_code: 'the-device-code',
  user_code: 'u',
  verification_uri: 'https://id.test',
  expires_in: 60,
};
let url: string;
let answer: (form: URLSearchParams) => Answer;

const refusal = (status: number, error: string, error_description = ''): Answer => [
  status,
  { error, error_description },
];

const server = createServer((request, response) => {
  void text(request).then((form) => {
    const metadata = { issuer: url, device_authorization_endpoint: url, token_endpoint: url };
    const [status, body]: Answer =
      request.method === 'POST'
        ? answer(new URLSearchParams(form))
        : [request.url?.startsWith('/absent') ? 404 : 200, metadata];
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
});
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close().closeAllConnections());

const providers = (at = url) =>
  new OidcIdentityProviders(
    OidcIssuers.parse(JSON.stringify([{ ...ISSUER, url: at, clientId: 'quorate', clientSecret: 'hunter2' }])),
    url,
  );

test.each([
  [
    401,
    'unauthorized_client',
    'LOGIN_FAILED',
    "rejected Quorate's clientId or clientSecret (invalid_client)",
  ],
  [401, 'invalid_client', 'LOGIN_FAILED', "rejected Quorate's clientId or clientSecret (invalid_client)"],
  [
    400,
    'unauthorized_client',
    'ISSUER_WITHOUT_DEVICES',
    "does not allow the device flow for Quorate's client",
  ],
  [400, 'invalid_scope', 'LOGIN_FAILED', 'does not allow the configured scopes (invalid_scope)'],
  [400, 'invalid_request', 'LOGIN_FAILED', 'refused the login (invalid_request)'],
  [400, '<b>call us</b>', 'LOGIN_FAILED', 'refused the login (unknown)'],
  [502, 'down', 'LOGIN_FAILED', 'gave an unexpected response (HTTP 502) to the device authorization request'],
])('HTTP %d with %s at the start of a device login is %s: %s', async (status, error, code, reason) => {
  answer = () => refusal(status, error);
  await expect(providers().beginDevice(ISSUER)).rejects.toMatchObject({
    code,
    message: `the issuer corp ${reason}`,
  });
});

test('a device login uses PKCE only if the issuer demands it', async () => {
  answer = () => [200, DEVICE];
  expect((await providers().beginDevice(ISSUER)).verifier).toBeUndefined();
  let challenge: string | null = null;
  answer = (form) => {
    challenge = form.get('code_challenge');
    return challenge === null
      ? refusal(400, 'invalid_request', 'Missing parameter: code_challenge_method')
      : [200, DEVICE];
  };
  const { deviceCode, verifier } = await providers().beginDevice(ISSUER);
  answer = (form) => {
    const hash = createHash('sha256')
      .update(form.get('code_verifier') ?? '')
      .digest('base64url');
    return refusal(400, hash === challenge ? 'authorization_pending' : 'invalid_grant');
  };
  expect(await providers().finishDevice(ISSUER, deviceCode, verifier)).toBe('pending');
});

test("the issuer's description goes only into the cause, without the secrets that it quotes", async () => {
  answer = () => refusal(400, 'invalid_grant', `bad the-device-code\nfor hunter2 with ${'t'.repeat(40)}`);
  const error = await providers()
    .finishDevice(ISSUER, DEVICE.device_code)
    .catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({
    message: 'the issuer corp refused the code, which is expired or already used (invalid_grant)',
    cause: { message: 'invalid_grant: bad [redacted] for [redacted] with [redacted]' },
  });
  expect(inspect(error, { depth: null })).not.toMatch(/hunter2|the-device-code/);
});

test.each([
  ['/absent', 'gave an unexpected response (HTTP 404) to the discovery request'],
  ['/realms/other', 'names another issuer or user than expected; check its url'],
])('an issuer at the wrong path %s %s', async (path, reason) => {
  await expect(providers(url + path).check(ISSUER)).rejects.toMatchObject({
    code: 'ISSUER_UNAVAILABLE',
    message: `the issuer corp ${reason}`,
  });
});

test('an issuer with an unknown CA names NODE_EXTRA_CA_CERTS, and one that is down does not name its address', async () => {
  const { cert, key } = await issueFromCompanyCa([], ['127.0.0.1']);
  const secure = createTlsServer({ cert, key }).listen(0, '127.0.0.1').unref();
  await once(secure, 'listening');
  const at = `https://127.0.0.1:${(secure.address() as AddressInfo).port}`;
  await expect(providers(at).check(ISSUER)).rejects.toThrow(/unknown CA .* NODE_EXTRA_CA_CERTS$/);
  await new Promise((resolve) => secure.close(resolve));
  await expect(providers(at).check(ISSUER)).rejects.toThrow(/^the issuer corp is unreachable: ECONNREFUSED$/);
});
