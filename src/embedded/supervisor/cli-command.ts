import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { shellQuote } from '../../platform/plumbing/shell-quote';

/** The command that runs the CLI at `script` from a new shell in `cwd`. */
export function cliCommand(script: string, cwd: string, searchPath: string): string {
  const isScript = (file: string | undefined): boolean =>
    file !== undefined && existsSync(file) && realpathSync(file) === realpathSync(script);
  // In a checkout, npx scans node_modules on every call, which takes seconds.
  if (isScript(path.join(cwd, 'bin/quorate.mjs'))) {
    return 'bin/quorate.mjs';
  }
  if (isScript(path.join(cwd, 'node_modules/.bin/quorate'))) {
    return 'npx quorate';
  }
  const onPath = searchPath
    .split(path.delimiter)
    .filter((dir) => !dir.endsWith('node_modules/.bin')) // npm adds these for this process only.
    .map((dir) => path.join(dir, 'quorate'))
    .find((file) => existsSync(file));
  return isScript(onPath) ? 'quorate' : shellQuote(script);
}
