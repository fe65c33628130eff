// npm's `prepare` hook: builds the package for `npm pack`, and for an install from a git URL or a path.
import { spawnSync } from 'node:child_process';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const { QUORATE_SKIP_PREPARE, npm_command, npm_config_local_prefix, npm_config_global } = process.env;

// npm also runs the hook for `npm ci`, `npm install` and `npx` in the checkout, which need no build.
const isLocalCommand =
  npm_config_local_prefix === root &&
  npm_config_global !== 'true' &&
  !['pack', 'publish', 'link'].includes(npm_command);

if (!QUORATE_SKIP_PREPARE && !isLocalCommand) {
  // Standard output belongs to `npm pack`, which prints the file name there.
  const { status } = spawnSync(process.execPath, ['tools/setup.mjs'], {
    cwd: root,
    stdio: ['ignore', 2, 2],
  });
  process.exitCode = status ?? 1;
}
