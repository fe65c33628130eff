// Loads compiled code for the entry points in bin/ and tools/.
import './node-version.mjs';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);

/** @param {string} name a path relative to this file */
const resolve = (name) => fileURLToPath(new URL(name, import.meta.url));

/**
 * Builds a checkout first if the module is missing.
 * @param {string} name a path in dist/
 */
export function load(name) {
  const file = resolve(`../dist/${name}`);
  if (!existsSync(file) && existsSync(resolve('setup.mjs'))) {
    const { spawnSync } = require('node:child_process');
    const { status } = spawnSync(process.execPath, [resolve('setup.mjs'), 'start'], {
      stdio: ['ignore', 2, 2],
    });
    if (status !== 0) process.exit(1);
  }
  if (!existsSync(file)) {
    console.error(
      'quorate: this package was not built. Run `npm pack` in a checkout, with scripts enabled, and install that file.',
    );
    process.exit(1);
  }
  return require(file);
}
