/** The CLI that the API serves, run as a user runs it: alone in a directory. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createTestApi, type TestApi } from '../support/api';

const dir = realpathSync(mkdtempSync(join(tmpdir(), 'served-cli-')));
const inRepository = (file: string): string => readFileSync(join(__dirname, '../..', file), 'utf8');
const quorate = (...args: string[]): string =>
  execFileSync(process.execPath, ['quorate', ...args], {
    cwd: dir,
    encoding: 'utf8',
    env: { HOME: dir },
    stdio: 'pipe',
  });
let api: TestApi;

beforeAll(async () => {
  api = await createTestApi();
  writeFileSync(join(dir, 'quorate'), (await api.send('GET', 'client-setup/quorate')).text);
});

afterAll(async () => {
  await api.close();
  rmSync(dir, { recursive: true });
});

test('without a token, the setup has the checksum of the download, and no root under a public CA', async () => {
  const cliSha256 = createHash('sha256')
    .update(readFileSync(join(dir, 'quorate')))
    .digest('hex');
  expect((await api.send('GET', 'client-setup')).body).toMatchObject({ cliSha256, rootCaFingerprint: null });
  expect((await api.send('GET', 'client-setup/root-ca')).text).toBe('');
});

test('the file knows its version, the starter templates and its own path', () => {
  expect(inRepository('package.json')).toContain(`"version": "${quorate('--version').trim()}"`);
  expect(quorate('template', 'init', 'managed-ha')).toBe(inRepository('templates/managed-ha.yaml'));
  expect(quorate('completion', 'bash')).toContain(join(dir, 'quorate'));
});

test('the file refuses to start a server, and says where one is', () => {
  expect(() => quorate('start')).toThrow('run npm start in a checkout');
});
