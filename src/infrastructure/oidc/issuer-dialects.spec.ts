/** Tests where Google and Entra ID differ from other OIDC issuers, against a fake that behaves as they are reported to. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { OidcIssuers } from '../../platform/config/oidc-issuers';
import { OidcIdentityProviders } from './oidc-identity-providers';

const ISSUER = { name: 'corp', realm: 'tenants' } as const;
const email = 'ada@example.com';
let url: string;
let claims: object;

function answer(path: string | undefined, form: URLSearchParams): object {
  const payload = { iss: url, aud: 'a-b', sub: 'opaque', iat: 1, exp: 2 ** 32, ...claims };
  const idToken = [{ alg: 'RS256' }, payload, {}].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  switch (path) {
    case '/device':
      return { device_code: 'd', user_code: 'u', verification_url: `${url}/enter`, expires_in: 60 };
    case '/token':
      return form.get('client_secret') === 's'
        ? { access_token: 'a', token_type: 'Bearer', id_token: idToken.join('.') }
        : {};
    case '/userinfo':
      return { sub: 'opaque', groups: ['dev'], email: 'other@example.com', email_verified: true };
    default:
      return {
        issuer: url,
        device_authorization_endpoint: `${url}/device`,
        token_endpoint: `${url}/token`,
        userinfo_endpoint: `${url}/userinfo`,
      };
  }
}

const server = createServer((request, response) => {
  void text(request).then((body) =>
    response
      .setHeader('content-type', 'application/json')
      .end(JSON.stringify(answer(request.url, new URLSearchParams(body)))),
  );
});
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close().closeAllConnections());

const providers = (options: object = {}) =>
  new OidcIdentityProviders(
    OidcIssuers.parse(
      JSON.stringify([
        { ...ISSUER, url, clientId: 'a-b', clientSecret: 's', clientAuthentication: 'post', ...options },
      ]),
    ),
    url,
  );

it('reads verification_url', async () => {
  expect((await providers().beginDevice(ISSUER)).url).toBe(`${url}/enter`);
});

it.each([
  [{}, { email }, null, []],
  [{}, { email, xms_edov: true }, email, []],
  [{}, { email, xms_edov: '1' }, email, []],
  [{}, { email, xms_edov: 'true' }, email, []],
  [{ trustEmail: true }, { email, xms_edov: '0' }, null, []],
  [{}, { email: 'no-address', email_verified: true }, null, []],
  [{ trustEmail: true, groupsClaim: 'email' }, { email }, email, [email]],
  [{ trustEmail: true, groupsClaim: 'email' }, { email, email_verified: false }, null, []],
  [{ userinfo: true }, {}, 'other@example.com', ['dev']],
  [{ userinfo: true }, { email }, null, ['dev']],
])('with %j, the claims %j give the address %s', async (options, sent, address, groups) => {
  claims = sent;
  expect(await providers(options).finishDevice(ISSUER, 'd')).toMatchObject({
    issuer: 'corp',
    sub: 'opaque',
    address,
    groups,
  });
});

it('explains a group overage', async () => {
  claims = { _claim_names: { groups: 'src1' } };
  await expect(providers().finishDevice(ISSUER, 'd')).rejects.toMatchObject({ code: 'TOO_MANY_GROUPS' });
});
