// Runs a certified OpenID provider: node oidc-issuer.mjs REDIRECT_URI GROUPS_JSON [no-devices]. It reports its address to
// its parent, and exits with it. Any user name logs in; GROUPS_JSON assigns the groups.
import http from 'node:http';
import Provider from 'oidc-provider';

const [redirectUri, groups, devices] = process.argv.slice(2);
const DEVICE_GRANT = 'urn:ietf:params:oauth:grant-type:device_code';
const withDevices = devices === undefined;
const membership = JSON.parse(groups);
const claimsOf = (sub) => ({
  sub,
  email: `${sub}@example.com`,
  email_verified: sub !== 'mallory',
  groups: membership[sub] ?? [],
});

const server = http.createServer();
server.listen(0, '127.0.0.1', () => {
  const issuer = `http://127.0.0.1:${server.address().port}`;
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: 'quorate',
        client_secret: 'of-the-test',
        redirect_uris: [redirectUri],
        grant_types: ['authorization_code', ...(withDevices ? [DEVICE_GRANT] : [])],
      },
    ],
    claims: { openid: ['sub', 'groups'], email: ['email', 'email_verified'] },
    conformIdTokenClaims: false,
    cookies: { keys: ['of-the-test'] },
    findAccount: (_context, sub) => ({ accountId: sub, claims: () => claimsOf(sub) }),
    features: { devInteractions: { enabled: true }, deviceFlow: { enabled: withDevices } },
    pkce: { required: () => true },
  });
  server.on('request', provider.callback());
  process.send({ issuer });
});
process.on('disconnect', () => process.exit());
