// npm run generate: rewrites every generated file in the repository.
import { spawnSync } from 'node:child_process';
import path from 'node:path';

const STEPS = [
  ['tools/openapi.mjs'],
  // The clients' types follow from the OpenAPI document.
  ['tools/setup.mjs', 'check'],
  ['tools/problems.mjs'],
  ['tools/causes.mjs'],
  ['tools/database-functions.mjs'],
  ['tools/settings.mjs'],
  ['tools/template-schema.mjs'],
  ['node_modules/jest/bin/jest.js', 'cli-reference', '--selectProjects', 'unit'],
  ['tools/console-actions.mjs'],
];

const cwd = path.resolve(import.meta.dirname, '..');
const env = { ...process.env, QUORATE_WRITE_REFERENCE: '1' };
for (const args of STEPS) {
  const { status } = spawnSync(process.execPath, args, { cwd, env, stdio: 'inherit' });
  if (status !== 0) {
    console.error(`generate: node ${args.join(' ')} failed`);
    process.exit(1);
  }
}
