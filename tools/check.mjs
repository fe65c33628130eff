// npm run check: every gate that needs no running system, two at a time. One table at the end; red is non-zero.
//   node tools/check.mjs [name ...]       only these
//   node tools/check.mjs --files FILE...  all of them, but only as far as a change of these files can affect them
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { checkPackageLock, checkWords, listFiles } from './check/text-rules.mjs';
import { isOnPath } from './ci/programs.cjs';

const root = path.resolve(import.meta.dirname, '..');
const bin = (name) => path.join(root, 'node_modules', '.bin', name);
/** The native compiler is four times as fast. Tools that need the compiler API use the JavaScript one. */
const tsc = path.join(root, 'node_modules', 'typescript-native', 'bin', 'tsc');

const words = process.argv.slice(2);
const [names, changed] = words[0] === '--files' ? [[], words.slice(1)] : [words, undefined];
const files = changed?.filter((file) => existsSync(path.join(root, file)));

const LINTED = ['src', 'test', 'console', 'tools/ci'];
const LINT_RULES = ['.oxlintrc.json', 'eslint', 'tools/check/'];

/** The given files that are linted, or all of them. A change of the rules applies to every file. */
function filesToLint() {
  if (files === undefined || files.some((file) => LINT_RULES.some((rules) => file.startsWith(rules)))) {
    return LINTED;
  }
  return files.filter(
    (file) => /\.([cm]?tsx?|cjs)$/.test(file) && LINTED.some((folder) => file.startsWith(`${folder}/`)),
  );
}

function linter(name, ...flags) {
  const paths = filesToLint();
  // Without a path, a linter would read the whole folder.
  return paths.length === 0 ? () => ({ ok: true }) : tool(name, '--max-warnings=0', ...flags, ...paths);
}

/** Skips the files that are unchanged since they last passed. Both tools judge each file by itself. */
function cacheFlags(name) {
  return ['--cache', '--cache-strategy=content', `--cache-location=node_modules/.cache/${name}.json`];
}

/** A change of the packages or of the checks themselves can affect every check. */
const TOOLING = ['package', 'tsconfig', 'tools/'];
/** The console imports from the server only what the import rules allow. */
const CONSOLE = ['console/', 'docs/reference/', 'src/domain/shared/'];

const isAffected = ({ reads }) =>
  changed === undefined ||
  reads === undefined ||
  changed.some((file) => [...TOOLING, ...reads].some((start) => file.startsWith(start)));

/** Longest first, so that the short ones fill the second lane. A gate without `reads` runs for every change. */
const gates = [
  {
    name: 'lint',
    says: 'oxlint, including the rules that need types',
    run: linter('oxlint', '--no-error-on-unmatched-pattern', '--format=unix'),
  },
  {
    name: 'lint-project',
    says: "ESLint, the project's own rules",
    run: linter('eslint', '--no-warn-ignored', ...cacheFlags('eslint')),
  },
  {
    name: 'types',
    says: 'tsc, sources and tests',
    run: program(process.execPath, tsc, '--noEmit', '-p', '.'),
  },
  {
    name: 'console',
    says: 'tsc, the console',
    reads: CONSOLE,
    run: program(process.execPath, tsc, '--noEmit', '-p', 'console'),
  },
  {
    name: 'ci-types',
    says: 'tsc, the CI runner and the setup',
    run: program(process.execPath, tsc, '--noEmit', '-p', 'tools/ci'),
  },
  {
    name: 'dead-code',
    says: 'knip: unused files, exports, packages',
    run: tool('knip', '--no-config-hints'),
  },
  { name: 'format', says: 'oxfmt, the code', run: tool('oxfmt', '--check', '--ignore-path=.gitignore') },
  {
    name: 'format-text',
    says: 'Prettier, all other files',
    run: tool(
      'prettier',
      '--check',
      '--ignore-unknown',
      ...cacheFlags('prettier'),
      '--log-level',
      'warn',
      ...(files?.length ? files : ['.']),
    ),
  },
  {
    name: 'arrows',
    says: 'import rules',
    run: tool(
      'depcruise',
      'src',
      'test',
      'console/src',
      '--config',
      '.dependency-cruiser.cjs',
      '--output-type',
      'err-long',
    ),
  },
  {
    name: 'schema',
    says: 'migrations match schema.prisma',
    reads: ['prisma', 'src/embedded/'],
    run: program(process.execPath, 'tools/db.mjs', 'drift-migrations'),
  },
  {
    name: 'causes',
    says: 'docs/reference/causes.md is current',
    run: program(process.execPath, 'tools/causes.mjs', '--check'),
  },
  {
    name: 'functions',
    says: 'docs/reference/database-functions.md is current',
    reads: ['prisma', 'docs/reference/database-functions.md', 'tools/database-functions.mjs'],
    run: program(process.execPath, 'tools/database-functions.mjs', '--check'),
  },
  {
    name: 'problems',
    says: 'docs/reference/problems.md is current',
    run: program(process.execPath, 'tools/problems.mjs', '--check'),
  },
  {
    name: 'template-schema',
    says: 'docs/reference/template.schema.json is current',
    run: program(process.execPath, 'tools/template-schema.mjs', '--check'),
  },
  {
    name: 'openapi',
    says: 'docs/reference/openapi.json is current',
    run: program(process.execPath, 'tools/openapi.mjs', '--check'),
  },
  {
    name: 'console-actions',
    says: 'every console action has a CLI command',
    reads: CONSOLE,
    run: program(process.execPath, 'tools/console-actions.mjs', '--check'),
  },
  { name: 'shell', says: 'ShellCheck', run: shellCheck },
  { name: 'proto', says: 'buf lint', run: tool('buf', 'lint') },
  { name: 'lock-file', says: 'the lockfile has no registry URLs', run: () => checkPackageLock(root) },
  { name: 'words', says: 'no forbidden markers or local paths', run: () => checkWords(root) },
];

/** ShellCheck is no npm package. `.ci/run` installs it. */
function shellCheck() {
  if (!isOnPath('shellcheck')) return { ok: true, skipped: 'install it, or run .ci/run check' };
  const scripts = listFiles(root).filter((file) => file.endsWith('.sh') || file === '.ci/run');
  return program('shellcheck', ...scripts)();
}

function tool(name, ...args) {
  return program(bin(name), ...args);
}

function program(command, ...args) {
  return () =>
    new Promise((resolve) => {
      // Ignore the caller's database: the schema check starts its own.
      const { DATABASE_URL: _ignored, ...env } = process.env;
      // These programs create many short-lived objects. A larger young generation saves most garbage collections.
      env.NODE_OPTIONS = `--max-semi-space-size=64 ${env.NODE_OPTIONS ?? ''}`;
      const child = spawn(command, args, { cwd: root, env, stdio: ['ignore', 'pipe', 'pipe'] });
      let output = '';
      child.stdout.on('data', (chunk) => (output += chunk));
      child.stderr.on('data', (chunk) => (output += chunk));
      child.once('error', (error) => resolve({ ok: false, output: error.message }));
      child.once('close', (code) => resolve({ ok: code === 0, output }));
    });
}

async function runGate(gate) {
  const started = Date.now();
  const { ok, output, skipped } = await gate.run();
  const seconds = ((Date.now() - started) / 1000).toFixed(1);
  if (!ok) console.error(`\n--- ${gate.name} ---\n${output.trim()}\n`);
  return { ...gate, ok, skipped, seconds };
}

async function runAll(wanted) {
  const waiting = [...wanted];
  const results = [];
  const lane = async () => {
    for (let gate = waiting.shift(); gate !== undefined; gate = waiting.shift())
      results.push(await runGate(gate));
  };
  await Promise.all(Array.from({ length: Math.min(2, availableParallelism()) }, lane));
  return results;
}

const unknown = names.filter((name) => !gates.some((gate) => gate.name === name));
if (unknown.length > 0) {
  console.error(
    `check: unknown check ${unknown.join(', ')}; choose from ${gates.map((gate) => gate.name).join(', ')}`,
  );
  process.exit(64);
}
const results = await runAll(
  gates.filter((gate) => (names.length === 0 ? isAffected(gate) : names.includes(gate.name))),
);
function describe({ ok, skipped, name, says, seconds }) {
  if (skipped) return `skip  ${name.padEnd(24)}  ${says}: ${skipped}`;
  return `${ok ? 'ok  ' : 'FAIL'}  ${name.padEnd(15)} ${seconds.padStart(6)} s  ${says}`;
}
console.log(results.map(describe).join('\n'));
const passed = results.filter(({ ok, skipped }) => ok && !skipped);
const failed = results.filter(({ ok }) => !ok);
console.log(`${passed.length} passed, ${failed.length} failed`);
process.exit(failed.length === 0 ? 0 : 1);
