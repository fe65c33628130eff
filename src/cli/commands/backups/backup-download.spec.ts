import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { FakeApiServer } from '../../../../test/fakes/api-server';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const SNAPSHOT = 'all that etcd holds';
const MADE = {
  // The server's public URL for browsers. The CLI must use its own endpoint instead.
  url: 'https://quorate.example/api/v1/backup-downloads/qd_code',
  expiresAt: '2026-12-17T08:05:00.000Z',
  fileName: 'shop-20261217T080000Z.db',
  bytes: SNAPSHOT.length,
  sha256: createHash('sha256').update(SNAPSHOT).digest('hex'),
};

let server: FakeApiServer;
let terminal: FakeTerminal;
beforeEach(async () => {
  server = await FakeApiServer.start();
  server.on('POST tenants/acme/backups/b-1:download', { body: MADE });
  server.on('GET backup-downloads/qd_code', { body: SNAPSHOT });
  terminal = new FakeTerminal();
  const login = { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't0ken', QUORATE_TENANT: 'acme' };
  terminal.env = { ...terminal.env, ...login };
});
afterEach(async () => {
  terminal.remove();
  await server.stop();
});
const download = (...more: string[]): Promise<number> => terminal.run('backup', 'download', 'b-1', ...more);
const fileOf = (name: string): string => path.join(terminal.cwd, name);

test('writes an owner-only file, and does not send the token to the download link', async () => {
  expect(await download()).toBe(0);
  expect(readFileSync(fileOf(MADE.fileName), 'utf8')).toBe(SNAPSHOT);
  expect(statSync(fileOf(MADE.fileName)).mode & 0o777).toBe(0o600);
  expect(server.asked.map(({ token }) => token)).toEqual(['t0ken', '']);
  expect([await download(), terminal.stderr]).toEqual([5, expect.stringContaining('already exists')]);
});

test('a full disk is named with its directory, and leaves no file', async () => {
  const handle = await open(__filename);
  await handle.close();
  const write = jest
    .spyOn(Object.getPrototypeOf(handle) as FileHandle, 'writeFile')
    .mockRejectedValue(Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }));
  expect(await download().finally(() => write.mockRestore())).toBe(1);
  expect(terminal.stderr).toContain(`Error: the disk of ${terminal.cwd} is full`);
  expect([MADE.fileName, `${MADE.fileName}.part`].map(fileOf).filter(existsSync)).toEqual([]);
});

test.each([
  ['the content differs from the backup', { body: 'all that etcd HOLDS' }, 1],
  [
    'the link has already been used',
    { status: 404, body: { code: 'BACKUP_DOWNLOAD_OVER', title: 'used up' } },
    4,
  ],
])('leaves no file when %s', async (_, reply, exitCode) => {
  server.on('GET backup-downloads/qd_code', reply);
  expect(await download('--file', 'shop.db')).toBe(exitCode);
  expect([existsSync(fileOf('shop.db')), existsSync(fileOf('shop.db.part'))]).toEqual([false, false]);
});

test('--link prints the link without using it', async () => {
  expect([await download('--link'), terminal.stdout]).toEqual([0, `${MADE.url}\n`]);
  expect(server.asked).toHaveLength(1);
});
