import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeApiServer } from '../../../../test/fakes/api-server';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const SNAPSHOT = 'all that etcd holds';
const EXPORT = {
  snapshot: {
    url: 'https://quorate.example/api/v1/backup-downloads/qd_code',
    fileName: 'shop.db',
    bytes: SNAPSHOT.length,
    sha256: createHash('sha256').update(SNAPSHOT).digest('hex'),
  },
  files: { 'README.md': 'steps', 'talos/secrets-key.yaml': 'the-key' },
  warnings: ['It holds tokens.'],
};
const backup = (id: string, hour: number, rest: object = {}): object => ({
  id,
  takenAt: `2026-12-17T0${hour}:00:00.000Z`,
  broken: null,
  abandoned: false,
  ...rest,
});
const GONE = { status: 404, body: { code: 'CLUSTER_NOT_FOUND', title: 'Cluster not found' } };
const PREPARE = 'POST tenants/acme/clusters/shop:prepare-export';

let server: FakeApiServer;
let terminal: FakeTerminal;
beforeEach(async () => {
  server = await FakeApiServer.start();
  server.on(PREPARE, { status: 202, body: { askedAt: '2026-12-17T08:00:00.000Z' } });
  server.on('GET tenants/acme/clusters/shop', { body: { backup: { lastFailure: null, transfer: null } } });
  server.on('POST tenants/acme/backups/wanted:export', { status: 201, body: EXPORT });
  server.on('GET backup-downloads/qd_code', { body: SNAPSHOT });
  listed(backup('wanted', 9));
  terminal = new FakeTerminal();
  const login = { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't0ken', QUORATE_TENANT: 'acme' };
  terminal.env = { ...terminal.env, ...login };
});
afterEach(async () => {
  terminal.remove();
  await server.stop();
});
const listed = (...items: object[]): unknown => server.on('GET tenants/acme/backups', { body: { items } });
const run = (...more: string[]): Promise<number> =>
  terminal.run('cluster', 'export', 'shop', '--dir', 'out', ...more);
const fileOf = (name: string): string => path.join(terminal.cwd, name);

test('waits for a backup newer than the request, writes owner-only files, and prints the warning but not the key', async () => {
  const lists = [[backup('earlier', 7)], [backup('wanted', 9)]];
  server.on('GET tenants/acme/backups', () => ({ body: { items: lists.shift() } }));
  expect(await run('-o', 'json')).toBe(0);
  const files = ['shop.db', ...Object.keys(EXPORT.files)].map((name) => fileOf(`out/${name}`));
  expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual([SNAPSHOT, 'steps', 'the-key']);
  expect([fileOf('out'), ...files].map((file) => statSync(file).mode & 0o777)).toEqual([
    0o700, 0o600, 0o600, 0o600,
  ]);
  expect(terminal.stderr).toContain('Warning: It holds tokens.');
  expect(JSON.parse(terminal.stdout)).toMatchObject({ id: 'wanted' });
  expect(terminal.stdout + terminal.stderr).not.toMatch(/the-key|qd_code/);
});

test('a deleted cluster is exported from its newest backup that is neither broken nor abandoned', async () => {
  server.on(PREPARE, GONE);
  listed(backup('a', 7, { broken: 'changed' }), backup('b', 6, { abandoned: true }), backup('wanted', 5));
  expect([await run(), terminal.stderr]).toEqual([0, expect.stringContaining('is deleted')]);
});

test('an unknown cluster, or a backup of another cluster, is not found', async () => {
  server.on(PREPARE, GONE);
  listed();
  expect([await run(), await run('--backup', 'wanted')]).toEqual([4, 4]);
});

test('a refusal does not fall back on an earlier backup, and --backup takes none', async () => {
  server.on(PREPARE, { status: 409, body: { code: 'CLUSTER_NOT_READY', title: 'Not ready' } });
  expect([await run(), await run('--backup', 'wanted')]).toEqual([5, 0]);
});

test('a directory that is not empty, or is a file, is refused before any request', async () => {
  writeFileSync(fileOf('out'), '');
  const intoFull = await terminal.run('cluster', 'export', 'shop', '--dir', '.');
  expect([await run(), intoFull, server.asked]).toEqual([2, 5, []]);
});

test('a damaged download leaves the directory empty for a retry', async () => {
  server.on('GET backup-downloads/qd_code', { body: 'all that etcd HOLDS' });
  expect([await run(), readdirSync(fileOf('out'))]).toEqual([1, []]);
});

test('a path outside the directory is not written', async () => {
  server.on('POST tenants/acme/backups/wanted:export', {
    status: 201,
    body: { ...EXPORT, files: { '../a': '' } },
  });
  expect([await run(), existsSync(fileOf('a'))]).toEqual([1, false]);
});
