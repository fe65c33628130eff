import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const ROOT = path.resolve(__dirname, '../..');
const cache = mkdtempSync(path.join(tmpdir(), 'quorate-npx-'));
afterAll(() => rmSync(cache, { recursive: true, force: true }));

test('npx runs the local CLI without a build or a registry request', () => {
  const { stdout, stderr } = spawnSync(
    'npx',
    ['--loglevel=silly', '--foreground-scripts', 'quorate', '--version'],
    {
      cwd: ROOT,
      encoding: 'utf8',
      env: { ...process.env, npm_config_cache: cache },
    },
  );
  expect(stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
  expect(stderr).toContain('npm exec');
  expect(stderr).not.toMatch(/setup: |http fetch/);
});
