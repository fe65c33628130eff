// previous-release.mjs [COMMIT]: prints the directory of a built copy of an earlier release (the last one by default),
// for the upgrade test and the benchmark baselines. It exits with 3 if it cannot get the commit.
//   QUORATE_PREVIOUS_RELEASE_DIR  an existing checkout of that release to use instead
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

/** Release 0.6.0. */
const LAST_RELEASE = '34d7588';
const COMMIT = process.argv[2] ?? LAST_RELEASE;
const root = path.resolve(import.meta.dirname, '..');

/**
 * @param {string[]} args
 * @returns {Buffer | undefined} the output, if git succeeded
 */
function git(...args) {
  const env = { ...process.env, GIT_TERMINAL_PROMPT: '0' };
  const { status, stdout } = spawnSync('git', args, { cwd: root, env, maxBuffer: 2 ** 30, timeout: 300_000 });
  return status === 0 ? stdout : undefined;
}

/** @returns {Buffer} the release's source as a tar archive */
function readArchive() {
  let archive = git('archive', COMMIT);
  if (archive === undefined && String(git('rev-parse', '--is-shallow-repository')).trim() === 'true') {
    console.error(`Commit ${COMMIT} is not in this shallow clone. Fetching the history.`);
    git('fetch', '--unshallow');
    archive = git('archive', COMMIT);
  }
  if (archive === undefined) {
    console.error(
      `Commit ${COMMIT} is not in this checkout. Fetch the full history, or set QUORATE_PREVIOUS_RELEASE_DIR.`,
    );
    process.exit(3);
  }
  return archive;
}

/** @returns {string} the directory with the release's source */
function extract() {
  const dir = path.join(
    process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'),
    'quorate',
    'releases',
    COMMIT,
  );
  if (existsSync(dir)) return dir;
  const archive = readArchive();
  mkdirSync(path.dirname(dir), { recursive: true });
  const partial = mkdtempSync(`${dir}-`);
  execFileSync('tar', ['-x', '-C', partial], { input: archive });
  renameSync(partial, dir);
  return dir;
}

const dir = path.resolve(process.env.QUORATE_PREVIOUS_RELEASE_DIR || extract());
execFileSync(process.execPath, ['tools/setup.mjs'], { cwd: dir, stdio: ['ignore', 2, 2] });
console.log(dir);
