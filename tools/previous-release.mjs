// previous-release.mjs [COMMIT]: prints the directory of a built copy of an earlier release (the last one by default),
// for the upgrade test and the benchmark baselines. It exits with 3 if it cannot get the commit.
//   QUORATE_PREVIOUS_RELEASE_DIR  an existing checkout of that release to use instead
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

/** Release 0.9.0. */
const LAST_RELEASE = 'a5689998c';
const COMMIT = process.argv[2] ?? LAST_RELEASE;
const BUILD_TOOLS = ['@bufbuild/buf', '@swc/core', 'prisma', 'ts-proto', 'typescript', 'vite'];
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

/**
 * Leaves out the console and the test tools, which take most of a setup's time. This checkout's setup then builds the
 * server, with the release's own versions of the compiler, the generators and the runtime packages.
 * @param {string} dir
 */
function reduceToServer(dir) {
  const { devDependencies } = JSON.parse(readFileSync(path.join(dir, 'package.json'), 'utf8'));
  const unused = Object.keys(devDependencies).filter((name) => !BUILD_TOOLS.includes(name));
  const flags = ['--package-lock-only', '--prefer-offline', '--ignore-scripts', '--loglevel=error'];
  execFileSync('npm', ['uninstall', ...flags, ...unused], { cwd: dir, stdio: ['ignore', 2, 2] });
  for (const name of ['tools/setup.mjs', 'tools/setup']) {
    cpSync(path.join(root, name), path.join(dir, name), { recursive: true });
  }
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
  if (COMMIT === LAST_RELEASE) reduceToServer(partial);
  renameSync(partial, dir);
  return dir;
}

const dir = path.resolve(process.env.QUORATE_PREVIOUS_RELEASE_DIR || extract());
execFileSync(process.execPath, ['tools/setup.mjs', 'server'], { cwd: dir, stdio: ['ignore', 2, 2] });
console.log(dir);
