// previous-release.mjs [COMMIT]: prints the directory of a built copy of an earlier release (0.1.0 by default),
// for the upgrade test and the benchmark baselines.
//   QUORATE_PREVIOUS_RELEASE_DIR  an existing checkout of that release to use instead
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

const COMMIT = process.argv[2] ?? '4bee258';
const root = path.resolve(import.meta.dirname, '..');

/** @returns {string} the directory with the release's source */
function extract() {
  const dir = path.join(
    process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'),
    'quorate',
    'releases',
    COMMIT,
  );
  if (existsSync(dir)) return dir;
  const archive = spawnSync('git', ['archive', COMMIT], { cwd: root, maxBuffer: 2 ** 30 });
  if (archive.status !== 0) {
    console.error(
      `Commit ${COMMIT} is not in this checkout. Fetch the full history, or set QUORATE_PREVIOUS_RELEASE_DIR.`,
    );
    process.exit(1);
  }
  mkdirSync(path.dirname(dir), { recursive: true });
  const partial = mkdtempSync(`${dir}-`);
  execFileSync('tar', ['-x', '-C', partial], { input: archive.stdout });
  renameSync(partial, dir);
  return dir;
}

const dir = path.resolve(process.env.QUORATE_PREVIOUS_RELEASE_DIR || extract());
execFileSync(process.execPath, ['tools/setup.mjs'], { cwd: dir, stdio: ['ignore', 2, 2] });
console.log(dir);
