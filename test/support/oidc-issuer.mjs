// Runs a certified OpenID provider: node oidc-issuer.mjs REDIRECT_URI GROUPS_JSON OPTIONS_JSON. It reports its address to
// its parent, and exits with it. Any user name logs in; GROUPS_JSON assigns the groups.
import http from 'node:http';
import Provider from 'oidc-provider';

const [redirectUri, groups, options] = process.argv.slice(2);
const DEVICE_GRANT = 'urn:ietf:params:oauth:grant-type:device_code';
// With `publicUrl`, it runs behind a reverse proxy at that address.
const { devices: withDevices = true, publicUrl } = JSON.parse(options);
const membership = JSON.parse(groups);
const claimsOf = (sub) => ({
  sub,
  email: `${sub}@example.com`,
  email_verified: sub !== 'mallory',
  groups: membership[sub] ?? [],
});

const server = http.createServer();
server.listen(0, '127.0.0.1', () => {
  const url = `http://127.0.0.1:${server.address().port}`;
  const provider = new Provider(publicUrl ?? url, {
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
  provider.proxy = publicUrl !== undefined;
  server.on('request', provider.callback());
  process.send({ url });
});
process.on('disconnect', () => process.exit());
