/** Tests the kubectl credential plugin: its output, how often it calls the server, and its behavior in an outage. */
import { parse } from 'yaml';
import { FakeApiServer } from '../../../../test/fakes/api-server';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const MINUTE = 60_000;
const base64 = (text: string): string => Buffer.from(text).toString('base64');

let server: FakeApiServer;
let terminal: FakeTerminal;
beforeEach(async () => {
  server = await FakeApiServer.start();
  terminal = new FakeTerminal();
  terminal.env['XDG_CACHE_HOME'] = `${terminal.cwd}/cache`;
  Object.assign(terminal.env, {
    QUORATE_ENDPOINT: server.url,
    QUORATE_TOKEN: 'secret',
    QUORATE_TENANT: 'acme',
  });
  issue('first');
});
afterEach(async () => {
  await server.stop();
  terminal.remove();
});

/** Makes the server issue a certificate that is valid for one hour. */
function issue(certificate: string, name = 'me@shop'): void {
  const user = { 'client-certificate-data': base64(certificate), 'client-key-data': base64('key') };
  server.on('POST tenants/acme/clusters/shop/kubeconfig', {
    status: 201,
    body: {
      kubeconfig: JSON.stringify({ clusters: [{ name: 'shop' }], users: [{ name, user }] }),
      expiresAt: new Date(terminal.now() + 60 * MINUTE).toISOString(),
    },
  });
}

/** Fetches a credential as a new kubectl process. */
function fetched(): Promise<string> {
  terminal.callerId += 1;
  return fetchedAgain();
}

async function fetchedAgain(): Promise<string> {
  const code = await terminal.run('credential', 'kubernetes', '--cluster', 'shop');
  return code === 0
    ? (JSON.parse(terminal.stdout) as { status: { clientCertificateData: string } }).status
        .clientCertificateData
    : `exit code ${code}`;
}

test('a certificate is cached for half of its lifetime, then fetched again', async () => {
  expect(await fetched()).toBe('first');
  expect(terminal.stderr).toBe('');
  issue('second');
  await terminal.pause(29 * MINUTE);
  expect(await fetched()).toBe('first');
  await terminal.pause(2 * MINUTE);
  expect(await fetched()).toBe('second');
  expect(server.asked).toHaveLength(2);
});

test('uses the cached certificate during an outage, but not after a denial', async () => {
  await fetched();
  await terminal.pause(40 * MINUTE);
  const refused = { status: 401, body: { code: 'TOKEN_INVALID', title: 'no' } };
  server.on('POST tenants/acme/clusters/shop/kubeconfig', refused);
  expect(await fetched()).toBe('exit code 3');
  server.on('POST tenants/acme/clusters/shop/kubeconfig', { hangUp: true });
  expect(await fetched()).toBe('first');
  await terminal.pause(21 * MINUTE);
  expect(await fetched()).toBe('exit code 9');
});

test.each([
  { status: 503, body: { code: 'UNAVAILABLE', title: 'The database is unavailable' } },
  { status: 502, body: 'Bad Gateway' },
  { status: 429, body: { code: 'RATE_LIMITED', title: 'Too many requests' } },
])('uses the cached certificate when its renewal gets $status', async (response) => {
  await fetched();
  await terminal.pause(31 * MINUTE);
  server.on('POST tenants/acme/clusters/shop/kubeconfig', response);
  const start = terminal.now();
  expect(await fetched()).toBe('first');
  expect(terminal.now()).toBe(start);
});

test('replaces an unexpired certificate when the same process asks again', async () => {
  await fetched();
  issue('after the authorities were replaced');
  expect(await fetched()).toBe('first');
  expect(await fetchedAgain()).toBe('after the authorities were replaced');
  expect(await fetched()).toBe('after the authorities were replaced');
});

test('replaces a refused certificate although another process has received it since', async () => {
  await fetched();
  const refused = terminal.callerId;
  await fetched();
  issue('with the new role');
  terminal.callerId = refused;
  expect(await fetchedAgain()).toBe('with the new role');
  // Without --user, the plugin cannot tell which kind of certificate the kubeconfig needs.
  expect(terminal.stderr).toContain('quorate cluster kubeconfig shop --merge');
  terminal.callerId += 2;
  expect(await fetched()).toBe('with the new role');
});

test.each([
  ['me@shop', 'me@shop/revocable'],
  ['me@shop/revocable', 'me@shop'],
])('a kubeconfig of %s says how to merge again when the server issues %s', async (user, issued) => {
  issue('first', issued);
  expect(await terminal.run('credential', 'kubernetes', '--cluster', 'shop', '--user', user)).toBe(3);
  expect(terminal.stderr).toContain('a server name and CA that no longer fit');
  expect(terminal.stderr).toContain('replace it: quorate cluster kubeconfig shop --merge');
});

test('a token never gets the certificate cached for another token', async () => {
  await fetched();
  issue('other');
  terminal.env['QUORATE_TOKEN'] = 'another';
  expect(await fetched()).toBe('other');
});

test('a kubeconfig with --exec holds no secret and names the same server and tenant', async () => {
  expect(await terminal.run('cluster', 'kubeconfig', 'shop', '--exec')).toBe(0);
  expect(terminal.stdout).not.toContain(base64('first'));
  const { users } = parse(terminal.stdout) as { users: { user: { exec: { args: string[] } } }[] };
  const args = users[0]?.user.exec.args.slice(3) ?? [];
  expect(args.join(' ')).toBe(
    `credential kubernetes --cluster shop --endpoint ${server.url} --tenant acme --user me@shop`,
  );
  terminal.env['QUORATE_ENDPOINT'] = undefined;
  expect(await terminal.run(...args)).toBe(0);
});

test('a kubeconfig with --exec refuses a token of another user, even with a cached certificate', async () => {
  await terminal.run('cluster', 'kubeconfig', 'shop', '--exec');
  const args: string[] = parse(terminal.stdout).users[0].user.exec.args.slice(3);
  terminal.env['QUORATE_TOKEN'] = 'another';
  issue('other', 'admin@shop');
  await fetched();
  terminal.callerId += 1;
  expect([await terminal.run(...args), terminal.stdout]).toEqual([3, '']);
  expect(terminal.stderr).toContain('this kubeconfig is for me@shop, but the token in use gives admin@shop');
});
