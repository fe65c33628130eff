import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ROOT, tool } from '../support/ci-tool';

const GIB = 2 ** 30;

test.each([
  [2, 24, 0, 3],
  [8, 8, 0, 3],
  [10, 16, 0, 7],
  [64, 256, 0, 8],
  [64, 256, 5, 2],
  [4, 2, 0, 1],
])('%i cores with %i GiB and a container limit of %i GiB get %i workers', (cores, host, limit, workers) => {
  expect(tool('workers').countWorkers({ cores, hostBytes: host * GIB, limitBytes: limit * GIB })).toBe(
    workers,
  );
});

test('a finished suite leaves neither its tests nor an enabled storage in its worker', () => {
  const rootDir = realpathSync(mkdtempSync(path.join(tmpdir(), 'jest-worker-')));
  // The fourth copy of this suite looks at the second. The shared modules keep the environment of the first.
  const suite = `
    const { AsyncLocalStorage } = require('node:async_hooks');
    const data = { storage: new AsyncLocalStorage() };
    test('leaves nothing', () => {
      data.storage.run(1, () => undefined);
      (globalThis.suites ??= []).push({ data: new WeakRef(data), storage: data.storage, promise: Promise.resolve() });
      gc();
      if (suites.length === 4) {
        const { data, storage } = suites[1];
        process.stdout.write(JSON.stringify({ kept: data.deref() !== undefined, enabled: storage.enabled === true }));
      }
    });`;
  const config = {
    rootDir,
    cacheDirectory: path.join(rootDir, 'cache'),
    transform: {},
    testEnvironment: path.join(ROOT, 'test/support/jest/shared-environment.cjs'),
    runtime: path.join(ROOT, 'test/support/jest/shared-runtime.cjs'),
  };
  try {
    for (const name of ['a', 'b', 'c', 'd']) {
      writeFileSync(path.join(rootDir, `${name}.spec.js`), suite);
    }
    const args = [
      '--expose-gc',
      'node_modules/jest/bin/jest.js',
      '--runInBand',
      '--config',
      JSON.stringify(config),
    ];
    const output = execFileSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8', stdio: 'pipe' });
    expect(JSON.parse(output)).toEqual({ kept: false, enabled: false });
  } finally {
    rmSync(rootDir, { recursive: true });
  }
});
