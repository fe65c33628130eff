import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../support/ci-tool';

// It is a list because dependency-cruiser fails on `"bundleDependencies": true`.
test('the package bundles each of its dependencies, so that users get the locked versions', () => {
  const manifest = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8'));
  expect(manifest.bundleDependencies.toSorted()).toEqual(Object.keys(manifest.dependencies).sort());
});
