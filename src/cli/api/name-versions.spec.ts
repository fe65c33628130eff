import { problem, type FakeApiServer } from '../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../test/fakes/cli';
import type { FakeTerminal } from '../../../test/fakes/terminal';
import { writeConfigFile } from '../config/config-file';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const headers = { 'x-quorate-version': '1.1.0' };
const BOTH = 'Error: this CLI is version 1.2.3, but the server is version 1.1.0';
const SHOP = 'tenants/acme/clusters/shop';

test.each([
  'template diff -f shop.yaml',
  'template diff -f shop.yaml -o json',
  'template sync -f shop.yaml --dry-run',
  'template sync -f shop.yaml --dry-run -o json',
  'template sync -f shop.yaml --yes',
  'cluster pool remove shop db --yes',
  'cluster set authorized-networks shop 192.0.2.0/24',
  'cluster upgrade shop --kubernetes v1.37.1',
  'cluster upgrade shop --kubernetes v1.37.1 --dry-run',
  'cluster upgrade shop --kubernetes v1.37.1 --dry-run -o json',
])('%s names both versions if a preview has no effects, and changes nothing', async (command) => {
  const body = { ...PREVIEW, allowed: true, operations: ['upgrade'], effects: undefined };
  server
    .on(`GET ${SHOP}`, { body: { id: 'id', generation: 1 } })
    .on(`GET ${SHOP}/template`, { body: { template: 'kind: Cluster\nname: shop\n', files: {} } })
    .on('POST tenants/acme/templates:preview', { body, headers })
    .on('POST tenants/acme/templates:sync', { body, headers })
    .on(`POST ${SHOP}:remove-pool`, { body, headers })
    .on(`POST ${SHOP}/upgrade:plan`, { body, headers });
  expect(await terminal.run(...command.split(' '))).toBe(1);
  const line: unknown = command.endsWith('json') ? expect.stringContaining('VERSION_MISMATCH') : BOTH;
  expect(terminal.stderr.split('\n')[0]).toEqual(line);
  expect(terminal.stdout).toBe('');
  const posts = server.asked.filter(({ method }) => method === 'POST').map(({ path }) => path);
  expect(posts).toEqual([expect.stringMatching(/:preview$|:plan$|dryRun=true$/)]);
});

test.each([
  ['1.1.0', 404, 'ROUTE_NOT_FOUND', undefined, 1, BOTH],
  ['1.1.0', 422, 'REQUEST_INVALID', 'FIELD_UNKNOWN', 1, BOTH],
  ['1.1.0', 422, 'REQUEST_INVALID', 'FIELD_INVALID', 1, 'Error: Refused [REQUEST_INVALID]'],
  ['1.1.0', 404, 'CLUSTER_NOT_FOUND', undefined, 4, 'Error: Refused [CLUSTER_NOT_FOUND]'],
  ['1.2.3', 404, 'ROUTE_NOT_FOUND', undefined, 4, 'Error: Refused [ROUTE_NOT_FOUND]'],
])(
  'a server of %s that answers %i %s with the violation %s gives the exit code %i and "%s"',
  async (version, status, code, violation, exitCode, line) => {
    const errors =
      violation === undefined ? [] : [{ code: violation, path: '/a', reason: 'is wrong', remedy: '' }];
    server.on(`GET ${SHOP}`, {
      status,
      headers: { 'x-quorate-version': version },
      body: problem(status, code, 'Refused', { errors }),
    });
    expect(await terminal.run('cluster', 'get', 'shop')).toBe(exitCode);
    expect(terminal.stderr.split('\n')[0]).toBe(line);
  },
);

test('a logout that the server does not know names both versions, and says that the login is kept', async () => {
  const context = {
    name: 'work',
    endpoint: server.url,
    tenant: 'acme',
    token: 't0ken',
    renewable: true,
  } as const;
  await writeConfigFile(terminal, { currentContext: 'work', contexts: [context] });
  server.on('DELETE auth/token', { status: 404, headers, body: problem(404, 'ROUTE_NOT_FOUND', 'Refused') });
  expect(await terminal.run('context', 'delete-context', 'work')).toBe(1);
  expect(terminal.stderr).toContain(`${BOTH}\n  the login was not ended, so context work is kept\n`);
});

test('with -o json, the error has the code VERSION_MISMATCH and the fix', async () => {
  server.on(`GET ${SHOP}`, { status: 404, headers, body: problem(404, 'ROUTE_NOT_FOUND', 'Refused') });
  await terminal.run('cluster', 'get', 'shop', '-o', 'json');
  expect(JSON.parse(terminal.stderr)).toMatchObject({
    code: 'VERSION_MISMATCH',
    help: expect.stringContaining('use the CLI of version 1.1.0'),
  });
});
