import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeApiServer, fakeOperation } from '../../../test/fakes/api-server';
import { FakeTerminal } from '../../../test/fakes/terminal';
import { completionScript } from './completion-script';

let server: FakeApiServer;
let terminal: FakeTerminal;

const items = (...all: object[]) => ({ body: { items: all, nextPageToken: '' } });

beforeAll(async () => {
  server = await FakeApiServer.start();
  server
    .on('GET tenants', items({ name: 'acme', displayName: 'Acme' }, { name: 'other', displayName: '' }))
    .on(
      'GET tenants/acme/clusters',
      items({ name: 'shop', state: 'Ready' }, { name: 'blog', state: 'Ready' }),
    )
    .on('GET tenants/other/clusters', items({ name: 'wiki', state: 'Ready' }))
    .on('GET tenants/acme/clusters/shop/machines', items({ name: 'shop-w-1', state: 'Running' }))
    .on('GET tenants/acme/operations', items(fakeOperation()))
    .on('GET fleet/upgrades', items({ id: 'u-1', state: 'Running', message: '1 of 9 clusters' }))
    .on('GET options', { body: { sizes: [{ name: 'xs' }] } })
    .on('GET releases', items({ version: '1.13.9' }, { version: '1.12.9' }));
  terminal = new FakeTerminal();
  Object.assign(terminal.env, { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't', QUORATE_TENANT: 'acme' });
});
afterAll(async () => {
  terminal.remove();
  await server.stop();
});

async function offered(...words: string[]): Promise<string[]> {
  expect(await terminal.run('completion', 'bash', '--', ...words)).toBe(0);
  return terminal.stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.replace(/\t.*/, ''));
}

test.each([
  { name: 'a command', words: ['clu'], are: ['cluster'] },
  { name: 'a command of a group', words: ['cluster', 'ku'], are: ['kubeconfig'] },
  { name: 'a flag', words: ['cluster', 'delete', 'shop', '--con'], are: ['--confirm', '--context'] },
  { name: 'an argument with fixed choices', words: ['completion', 'z'], are: ['zsh'] },
  { name: 'a format', words: ['cluster', 'list', '-o', 'j'], are: ['json'] },
  { name: 'a file', words: ['template', 'sync', '-f', 'x'], are: [':files'] },
  { name: 'a cluster', words: ['cluster', 'get', ''], are: ['shop', 'blog'] },
  { name: 'a cluster after a flag', words: ['cluster', 'get', '-o', 'json', 's'], are: ['shop'] },
  {
    name: 'a cluster of another tenant',
    words: ['backup', 'create', '--tenant', 'other', ''],
    are: ['wiki'],
  },
  { name: 'the cluster of a flag', words: ['events', '--cluster', '=', 'b'], are: ['blog'] },
  { name: 'a cluster to export', words: ['template', 'export', 'b'], are: ['blog'] },
  { name: 'a machine of the cluster', words: ['cluster', 'machine', 'lock', 'shop', ''], are: ['shop-w-1'] },
  { name: 'a machine in a group', words: ['cluster', 'machine', 'lock', 'shop', ''], are: ['shop-w-1'] },
  { name: 'a size', words: ['cluster', 'create', 'new', '--size', ''], are: ['xs'] },
  { name: 'no size for a count', words: ['cluster', 'pool', 'add', 'shop', 'gpu', '--size', ''], are: [] },
  { name: 'an operation', words: ['operation', 'watch', ''], are: ['op-1'] },
  { name: 'an upgrade of the fleet', words: ['fleet', 'upgrade', 'pause', ''], are: ['u-1'] },
  { name: 'a release', words: ['release', 'withdraw', '1.13'], are: ['1.13.9'] },
  { name: 'a tenant', words: ['whoami', '--tenant', ''], are: ['acme', 'other'] },
  { name: 'nothing for a new name', words: ['token', 'create', ''], are: [] },
  { name: 'nothing when the server request fails', words: ['backup', 'download', ''], are: [] },
])('$name is completed: $words', async ({ words, are }) => expect(await offered(...words)).toEqual(are));

test('with an unreachable server, completion prints nothing and exits with 0', async () => {
  const offline = new FakeTerminal();
  Object.assign(offline.env, {
    QUORATE_ENDPOINT: 'http://127.0.0.1:9',
    QUORATE_TOKEN: 't',
    QUORATE_TENANT: 'a',
  });
  expect(await offline.run('completion', 'zsh', '--', 'cluster', 'get', '')).toBe(0);
  expect([offline.stdout, offline.stderr]).toEqual(['', '']);
  offline.remove();
});

test('the bash script passes the typed words to the CLI and offers its output', () => {
  const stub = path.join(terminal.cwd, "it's quorate");
  writeFileSync(stub, '#!/bin/sh\nprintf "%s\\tabout\\n" "$@"\n', { mode: 0o755 });
  const script = `${completionScript('bash', stub)}
COMP_WORDS=(quorate cluster get 'sh'); COMP_CWORD=3; _quorate; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const offers = execFileSync('bash', ['-c', script], { encoding: 'utf8' });
  expect(offers).toBe('completion\nbash\n--\ncluster\nget\nsh\n');
});
