import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { writePrivateJson } from './data-directory';
import { loadSecrets } from './secrets';

let dir: string;
beforeEach(() => void (dir = mkdtempSync(path.join(tmpdir(), 'quorate-secrets-'))));
afterEach(() => rmSync(dir, { recursive: true }));

const writeQuickstart = (installation: string): void =>
  writePrivateJson(path.join(dir, 'quickstart.json'), { installation, token: 'qt_a', operatorToken: 'qt_b' });

test('tokens that were rotated in quickstart.json replace the original ones', () => {
  writeQuickstart(loadSecrets(dir).installation);
  expect(loadSecrets(dir)).toMatchObject({ demoToken: 'qt_a', operatorToken: 'qt_b' });
});

test("another installation's quickstart.json is ignored", () => {
  const secrets = loadSecrets(dir);
  writeQuickstart('another');
  expect(loadSecrets(dir)).toEqual(secrets);
});
