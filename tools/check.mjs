// npm run check: every gate that needs no running system, two at a time. One table at the end; red is non-zero.
//   node tools/check.mjs [name ...]       only these
//   node tools/check.mjs --files FILE...  all of them, but lint and format only for these files
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { checkPackageLock, checkWords } from './check/text-rules.mjs';

const root = path.resolve(import.meta.dirname, '..');
const bin = (name) => path.join(root, 'node_modules', '.bin', name);
/** The native compiler is four times as fast. Tools that need the compiler API use the JavaScript one. */
const tsc = path.join(root, 'node_modules', 'typescript-native', 'bin', 'tsc');

const words = process.argv.slice(2);
const [names, files] = words[0] === '--files' ? [[], words.slice(1)] : [words, undefined];

/** The typed rules need a heap of about 4 GB, which is Node's default limit, and slow down near it. */
const LINT_HEAP = ['--max-old-space-size=6144', '--max-semi-space-size=64'];

/** Lints the given files in those folders, or all of them. A change of the rules applies to every file. */
function lint(...folders) {
  const isLinted = (file) =>
    /\.[cm]?[jt]sx?$/.test(file) && folders.some((one) => file.startsWith(`${one}/`));
  const isAll = files === undefined || files.some((file) => file.startsWith('eslint'));
  const flags = ['--max-warnings', '0', '--no-warn-ignored', '--pass-on-no-patterns'];
  return program(
    process.execPath,
    ...LINT_HEAP,
    bin('eslint'),
    ...(isAll ? folders : files.filter(isLinted)),
    ...flags,
  );
}

/** Longest first, so that the short ones fill the second lane. */
const gates = [
  {
    name: 'lint',
    says: 'ESLint, including type-aware rules',
    run: lint('src', 'test'),
  },
  { name: 'lint-console', says: 'ESLint, the console and the CI runner', run: lint('console', 'tools/ci') },
  {
    name: 'types',
    says: 'tsc, sources and tests',
    run: program(process.execPath, tsc, '--noEmit', '-p', '.'),
  },
  {
    name: 'console',
    says: 'tsc, the console',
    run: program(process.execPath, tsc, '--noEmit', '-p', 'console'),
  },
  {
    name: 'ci-types',
    says: 'tsc, the CI runner',
    run: program(process.execPath, tsc, '--noEmit', '-p', 'tools/ci'),
  },
  {
    name: 'dead-code',
    says: 'knip: unused files, exports, packages',
    run: tool('knip', '--no-config-hints'),
  },
  {
    name: 'format',
    says: 'prettier',
    run: tool(
      'prettier',
      '--check',
      '--ignore-unknown',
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
      ...['src', 'test', 'console/src'],
      ...['--config', '.dependency-cruiser.cjs', '--output-type', 'err-long'],
    ),
  },
  {
    name: 'schema',
    says: 'migrations match schema.prisma',
    run: program(process.execPath, 'tools/db.mjs', 'drift-migrations'),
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
    run: program(process.execPath, 'tools/console-actions.mjs', '--check'),
  },
  { name: 'proto', says: 'buf lint', run: tool('buf', 'lint') },
  { name: 'lock-file', says: 'the lockfile has no registry URLs', run: () => checkPackageLock(root) },
  { name: 'words', says: 'no forbidden markers or local paths', run: () => checkWords(root) },
];

function tool(name, ...args) {
  return program(bin(name), ...args);
}

function program(command, ...args) {
  return () =>
    new Promise((resolve) => {
      // Ignore the caller's database: the schema check starts its own.
      const { DATABASE_URL: _ignored, ...env } = process.env;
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
  const { ok, output } = await gate.run();
  const seconds = ((Date.now() - started) / 1000).toFixed(1);
  if (!ok) console.error(`\n--- ${gate.name} ---\n${output.trim()}\n`);
  return { ...gate, ok, seconds };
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
const results = await runAll(gates.filter((gate) => names.length === 0 || names.includes(gate.name)));
const line = ({ ok, name, says, seconds }) =>
  `${ok ? 'ok  ' : 'FAIL'}  ${name.padEnd(15)} ${seconds.padStart(6)} s  ${says}`;
console.log(results.map(line).join('\n'));
const failed = results.filter((result) => !result.ok);
console.log(`${results.length - failed.length} passed, ${failed.length} failed`);
process.exit(failed.length === 0 ? 0 : 1);
