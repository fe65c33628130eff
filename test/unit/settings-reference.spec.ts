import { spawnSync } from 'node:child_process';
import path from 'node:path';

test('docs/reference/settings.md matches the config schema', () => {
  const tool = path.resolve(__dirname, '../../tools/settings.mjs');
  const { status, stderr } = spawnSync(process.execPath, [tool, '--check'], { encoding: 'utf8' });
  expect(stderr).not.toContain('out of date');
  expect(status).toBe(0);
});
