import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeApiServer } from '../../../test/fakes/api-server';
import { FakeTerminal } from '../../../test/fakes/terminal';
import { configPath, readConfigFile, writeConfigFile } from './config-file';

let server: FakeApiServer;
let terminal: FakeTerminal;

beforeEach(async () => {
  server = await FakeApiServer.start();
  server
    .on('GET tenants', {
      body: { items: [{ name: 'acme', displayName: 'Acme', createdAt: '' }], nextPageToken: '' },
    })
    .on('GET whoami', { body: { name: 'ci', role: 'operator', tenant: 'acme' } })
    .on('GET tenants/acme', { body: { name: 'acme' } })
    .on('GET tenants/other', { body: { name: 'other' } })
    .on('GET tenants/demo', { body: { name: 'demo' } })
    .on('GET tenants/platform', { body: { name: 'platform' } });
  terminal = new FakeTerminal();
});

afterEach(async () => {
  terminal.remove();
  await server.stop();
});

const lastAsked = () => server.asked.at(-1);

async function logIn(...flags: string[]): Promise<void> {
  terminal.stdin = 's3cret\n';
  expect(await terminal.run('login', server.url, '--token-stdin', ...flags)).toBe(0);
}

function writeQuickstart(folder: string): void {
  mkdirSync(folder, { recursive: true });
  const quickstart = { url: server.url, tenant: 'demo', token: 'demo-token', operatorToken: 'op-token' };
  writeFileSync(path.join(folder, 'quickstart.json'), JSON.stringify(quickstart));
}

test('login checks the token, finds its tenant, and saves both with mode 0600', async () => {
  await logIn();
  expect(statSync(configPath(terminal)).mode & 0o777).toBe(0o600);
  expect(await terminal.run('whoami')).toBe(0);
  expect(terminal.stdout).toBe(
    `endpoint  ${server.url}\ntenant    acme\nrole      operator (token ci of tenant acme)\nfrom      context acme\n`,
  );
  expect(lastAsked()).toMatchObject({ path: 'tenants/acme', token: 's3cret' });
});

test('a rejected token is not saved', async () => {
  server.on('GET tenants', { status: 401, body: { title: 'The token is not valid' } });
  terminal.stdin = 'wrong';
  expect(await terminal.run('login', server.url, '--token-stdin')).toBe(3);
  await terminal.run('context', 'get-contexts', '-o', 'name');
  expect(terminal.stdout).toBe('');
});

test('login without a token or with an invalid URL is a usage error', async () => {
  expect(await terminal.run('login', server.url)).toBe(2);
  expect(await terminal.run('login', 'not a url', '--token-stdin')).toBe(2);
});

test('contexts can be listed without their tokens, selected and deleted', async () => {
  await logIn();
  await logIn('--context', 'second');
  await terminal.run('context', 'get-contexts');
  expect(terminal.stdout).toContain('*         second');
  expect(terminal.stdout).not.toContain('s3cret');
  expect(await terminal.run('context', 'use-context', 'acme')).toBe(0);
  await terminal.run('whoami');
  expect(terminal.stdout).toContain('context acme');
  expect(await terminal.run('context', 'use-context', 'none')).toBe(4);
  expect(await terminal.run('whoami', '--context', 'none')).toBe(2);
  expect(await terminal.run('context', 'delete-context', 'second')).toBe(0);
});

test('a login to another server with the same tenant name creates a second context', async () => {
  await logIn();
  const first = server;
  server = await FakeApiServer.start();
  server.on('GET tenants', { body: { items: [{ name: 'acme' }], nextPageToken: '' } });
  await logIn();
  await logIn();
  await first.stop();
  await terminal.run('context', 'get-contexts', '-o', 'name');
  expect(terminal.stdout).toBe('context/acme\ncontext/acme@127.0.0.1\n');
});

test('logout removes the current or the named context', async () => {
  await logIn('--context', 'second');
  await logIn();
  expect(await terminal.run('logout')).toBe(0);
  expect(await terminal.run('logout')).toBe(3);
  expect(await terminal.run('logout', '--context', 'second')).toBe(0);
  await terminal.run('context', 'get-contexts', '-o', 'name');
  expect(terminal.stdout).toBe('');
});

test('flags override the environment, which overrides the context', async () => {
  await logIn();
  terminal.env['QUORATE_TENANT'] = 'other';
  await terminal.run('whoami');
  expect(lastAsked()?.path).toBe('tenants/other');
  await terminal.run('whoami', '--tenant', 'demo');
  expect(lastAsked()?.path).toBe('tenants/demo');
  terminal.env['QUORATE_TOKEN'] = 'from-env';
  await terminal.run('whoami');
  expect(lastAsked()?.token).toBe('from-env');
  await terminal.run('whoami', '--context', 'acme');
  expect(lastAsked()).toMatchObject({ path: 'tenants/acme', token: 's3cret' });
});

test('the token of a context is never sent to another server', async () => {
  await logIn();
  const before = server.asked.length;
  expect(await terminal.run('whoami', '--endpoint', 'http://127.0.0.1:9')).toBe(3);
  expect(terminal.stderr).toContain('no token for http://127.0.0.1:9');
  expect(server.asked).toHaveLength(before);
});

describe('quickstart.json', () => {
  test.each([
    ['./.data', (t: FakeTerminal) => path.join(t.cwd, '.data')],
    ['QUORATE_DATA_DIR', (t: FakeTerminal) => (t.env['QUORATE_DATA_DIR'] = path.join(t.cwd, 'elsewhere'))],
  ])('in %s is used silently when no server is configured', async (_, folderOf) => {
    writeQuickstart(folderOf(terminal));
    expect(await terminal.run('whoami')).toBe(0);
    expect(lastAsked()).toMatchObject({ path: 'tenants/demo', token: 'demo-token' });
    expect(terminal.stderr).toBe('');
  });

  test.each([
    ['acme', '', ['operator']],
    ['demo', 'ignored-token', ['demo']],
    ['platform', '', []],
  ])('reports only an unexpected identity: tenant %s, QUORATE_TOKEN=%s', async (tenant, token, reported) => {
    writeQuickstart(path.join(terminal.cwd, '.data'));
    terminal.env['QUORATE_TOKEN'] = token;
    await terminal.run('whoami', '--tenant', tenant);
    expect(terminal.stderr.match(/(?<=local installation at \S+ with its )\w+/g) ?? []).toEqual(reported);
  });

  test.each([
    ['demo', 'admin', 'new-token'],
    ['platform', 'operator', 'new-token'],
    ['demo', 'ci', 'demo-token'],
  ])('after a rotation in tenant %s of the token %s, supplies %s', async (tenant, name, token) => {
    const folder = path.join(terminal.cwd, '.data');
    writeQuickstart(folder);
    server.on(`POST tenants/${tenant}/tokens/${name}:rotate`, { body: { name, token: 'new-token' } });
    expect(await terminal.run('token', 'rotate', name, '--tenant', tenant)).toBe(0);
    await terminal.run('whoami', '--tenant', tenant);
    expect(lastAsked()).toMatchObject({ token });
  });

  test('supplies the operator token for tenants other than the demo', async () => {
    writeQuickstart(path.join(terminal.cwd, '.data'));
    await terminal.run('whoami', '--tenant', 'platform');
    expect(lastAsked()).toMatchObject({ path: 'tenants/platform', token: 'op-token' });
  });

  test.each([
    ['support open --cluster demo-xs --reason slow', 'support-sessions', 'op-token'],
    ['tenant quota --clusters 20', 'quota', 'op-token'],
    ['tenant quota --service-addresses 4', 'quota', 'op-token'],
    ['tenant quota', 'quota', 'demo-token'],
  ])('uses the operator token for operator commands in the demo: %s', async (command, asked, token) => {
    writeQuickstart(path.join(terminal.cwd, '.data'));
    await terminal.run(...command.split(' '));
    expect(lastAsked()).toMatchObject({ path: `tenants/demo/${asked}`, token });
  });

  test('is ignored when a context exists', async () => {
    writeQuickstart(path.join(terminal.cwd, '.data'));
    await logIn();
    await terminal.run('whoami');
    expect(lastAsked()?.path).toBe('tenants/acme');
  });

  test('without it, suggests logging in', async () => {
    expect(await terminal.run('cluster', 'list')).toBe(3);
    expect(terminal.stderr).toBe(
      'Error: you are not logged in to any server\n' +
        `  no local installation found at ${path.join(terminal.cwd, '.data', 'quickstart.json')}\n` +
        'Next: set QUORATE_DATA_DIR to the data directory of quorate start, or: quorate login <url> --token-stdin\n',
    );
  });
});

test.each([
  {
    name: 'a sign-in link',
    reply: { status: 201, body: { url: 'http://q/#sign-in=x', expiresAt: 'soon' } },
    printed: 'http://q/#sign-in=x\n',
  },
  {
    name: 'the server URL when sign-in links are disabled',
    reply: { status: 409, body: { title: 'none', code: 'SIGN_IN_LINKS_DISABLED' } },
    printed: undefined,
  },
])('console prints $name', async ({ reply, printed }) => {
  server.on('POST sign-in-links', reply);
  await logIn();
  expect(await terminal.run('console')).toBe(0);
  expect(terminal.stdout).toBe(printed ?? `${server.url}/\n`);
});

test('logins with other tokens keep each replaced token as a context', async () => {
  for (const token of ['first', 'second', 'third', 'third']) {
    terminal.stdin = token;
    await terminal.run('login', server.url, '--token-stdin');
  }
  expect((await readConfigFile(terminal)).contexts.map(({ name, token }) => [name, token])).toEqual([
    ['acme-previous', 'first'],
    ['acme-previous-2', 'second'],
    ['acme', 'third'],
  ]);
});

test('a logout that meets a change of role fails, and keeps the login', async () => {
  const context = {
    name: 'acme',
    endpoint: server.url,
    tenant: 'acme',
    token: 'old',
    renewable: true,
  } as const;
  await writeConfigFile(terminal, { currentContext: 'acme', contexts: [context] });
  server.on('DELETE auth/token', {
    status: 403,
    body: { status: 403, code: 'FORBIDDEN', title: 'Forbidden' },
  });
  expect(await terminal.run('logout')).not.toBe(0);
  expect((await readConfigFile(terminal)).contexts).toEqual([context]);
});

test('a login replaces a token from an identity provider, and ends it', async () => {
  const context = {
    name: 'acme',
    endpoint: server.url,
    tenant: 'acme',
    token: 'old',
    renewable: true,
  } as const;
  await writeConfigFile(terminal, { currentContext: 'acme', contexts: [context] });
  server.on('DELETE auth/token', { body: { ended: true } });
  await logIn();
  expect(lastAsked()).toMatchObject({ path: 'auth/token', token: 'old' });
  expect((await readConfigFile(terminal)).contexts.map(({ token }) => token)).toEqual(['s3cret']);
});

test("an operator's login suggests a command that needs no tenant", async () => {
  server.on('GET tenants', { body: { items: [{ name: 'acme' }, { name: 'platform' }] } });
  await logIn();
  expect(terminal.stderr).toContain('Next: quorate fleet status\n');
});

test("with only QUORATE_ENDPOINT and QUORATE_TOKEN, commands use the token's tenant", async () => {
  Object.assign(terminal.env, { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 'ci' });
  server.on('GET tenants/acme/clusters', { body: { items: [] } });
  expect(await terminal.run('cluster', 'list')).toBe(0);
});

test.each([
  'size list',
  'release restore 1.13.8',
  'platform standby list',
  'platform unfreeze',
  'fleet status',
  'fleet usage',
  'fleet upgrade list',
  'stuck --all',
])("%s uses a local installation's operator token without --tenant", async (line) => {
  writeQuickstart(path.join(terminal.cwd, '.data'));
  await terminal.run(...line.split(' '));
  expect(lastAsked()?.token).toBe('op-token');
});
