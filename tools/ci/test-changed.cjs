// npm run test:changed [-- --all] [BASE]: runs the checks and the nearest tests that the changes since BASE can affect, and
// names what it leaves for later. With --all, it runs every affected test of the gate. Uncommitted and new files count as
// changes.
const { spawnSync } = require('node:child_process');
const { existsSync } = require('node:fs');
const path = require('node:path');
const { chooseSpecs } = require('./choose-specs.cjs');
const { RECORDED } = require('./durations.cjs');
const { jobsOf, runJob } = require('./jobs.cjs');
const { describeRun, totalOf } = require('./report.cjs');
const { ROOT, affectedSuites, suitesOfRun } = require('./select.cjs');
const { JEST, SPEC_ROOTS } = require('./suites.cjs');

/**
 * @typedef {import('./jobs.cjs').Job} Job
 * @typedef {{ suite: import('./suites.cjs').Suite, specs: string[] }} Affected
 */

/** Without an argument, the base is the first of these from which the checkout differs. */
const BASES = ['@{upstream}', 'main', 'HEAD', 'HEAD~1'];

/** @type {(command: string, ...args: string[]) => string | undefined} */
function outputOf(command, ...args) {
  const { status, stdout } = spawnSync(command, args, { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 28 });
  return status === 0 ? stdout : undefined;
}

/**
 * @param {string} base
 * @returns {string[] | undefined} undefined if there is no such commit
 */
function changedSince(base) {
  const fork = outputOf('git', 'merge-base', '--end-of-options', base, 'HEAD')?.trim();
  if (fork === undefined) {
    return undefined;
  }
  const tracked = outputOf('git', 'diff', '--name-only', '--no-renames', '-z', fork) ?? '';
  const untracked = outputOf('git', 'ls-files', '--others', '--exclude-standard', '-z') ?? '';
  return (tracked + untracked).split('\0').filter((file) => file !== '');
}

/**
 * @param {string[]} files
 * @returns {string[]} the spec files that are or import one of them
 */
function relatedSpecs(files) {
  if (files.length === 0) {
    return [];
  }
  // With the usual configuration, Jest would follow the imports once for each project.
  const config = JSON.stringify({ roots: SPEC_ROOTS, testMatch: ['**/*.spec.ts'] });
  const jest = [
    'node_modules/jest/bin/jest.js',
    '--config',
    config,
    '--listTests',
    '--json',
    '--findRelatedTests',
  ];
  const listed = outputOf(process.execPath, ...jest, ...files.map((file) => path.join(ROOT, file)));
  if (listed === undefined) {
    throw new Error('Jest could not list the related tests.');
  }
  return /** @type {string[]} */ (JSON.parse(listed)).map((file) => path.relative(ROOT, file));
}

/** @type {(files: string[]) => string} */
const quoted = (files) => files.map((file) => `'${file.replaceAll("'", "'\\''")}'`).join(' ');

/**
 * @param {Affected[]} affected
 * @param {string[]} chosen
 * @returns {Job[]} one job, in which all suites share Jest's workers, or none
 */
function testJobs(affected, chosen) {
  const suites = affected
    .filter(({ specs }) => specs.some((spec) => chosen.includes(spec)))
    .map(({ suite }) => suite);
  const projects = [...new Set(suites.flatMap((suite) => suite.projects ?? []))].join(' ');
  const command = `${JEST} --selectProjects ${projects} --runTestsByPath ${quoted(chosen)}`;
  const title = `tests: ${chosen.length} spec files`;
  return suites.slice(0, 1).map((suite) => ({ title, suite, command, seconds: 0, load: 'alone' }));
}

/**
 * @param {Affected[]} affected
 * @param {string[]} chosen
 * @param {string} base
 * @returns {string[]} a line for each suite with affected tests that were not chosen
 */
function describeLater(affected, chosen, base) {
  return affected.flatMap(({ suite: { name, stage, tier }, specs }) => {
    if (tier !== 'gate') {
      return [`This change also needs the suite ${name} of the stage ${stage}: .ci/run ${name}`];
    }
    const left = specs.filter((spec) => !chosen.includes(spec));
    const names = left.map((spec) => path.basename(spec, '.spec.ts')).join(', ');
    const command = `npm run test:changed -- --all ${base}`;
    return left.length > 0
      ? [`This change can also affect ${left.length} spec files of the suite ${name}: ${command}\n  ${names}`]
      : [];
  });
}

/**
 * @param {string[]} changed
 * @param {{ base: string, all: boolean }} options
 * @returns {Promise<boolean>} whether everything that ran passed
 */
async function test(changed, { base, all }) {
  const present = changed.filter((file) => existsSync(path.join(ROOT, file)));
  const affected = affectedSuites(changed, relatedSpecs(present));
  const ofGate = affected.flatMap(({ suite, specs }) => (suite.tier === 'gate' ? specs : []));
  const chosen = all ? ofGate : chooseSpecs(ofGate, changed, RECORDED);
  const later = describeLater(affected, chosen, base);
  const checks = suitesOfRun('check')
    .flatMap((suite) => jobsOf(suite))
    .map((job) => ({ ...job, title: 'check', command: `${job.command} --files ${quoted(changed)}` }));
  const results = [];
  for (const job of [...checks, ...testJobs(affected, chosen)]) {
    if (totalOf(results).failed > 0) {
      later.unshift(`Because of the failure: ${job.title}.`);
    } else {
      results.push(await runJob(job));
    }
  }
  console.log(describeRun(results, later, process.uptime()));
  return totalOf(results).failed === 0;
}

async function main() {
  const args = process.argv.slice(2);
  const [asked, ...surplus] = args.filter((arg) => arg !== '--all');
  const base = asked ?? BASES.find((candidate) => changedSince(candidate)?.length) ?? 'HEAD';
  const changed = changedSince(base);
  if (changed === undefined || surplus.length > 0) {
    console.error(
      'Usage: npm run test:changed [-- --all] [BASE]. BASE must be one commit or branch of this repository.',
    );
    process.exit(2);
  }
  console.log(`Files changed since ${base}: ${changed.length}`);
  process.exitCode = (await test(changed, { base, all: args.includes('--all') })) ? 0 : 1;
}

// An exit stops the job.
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => process.exit(130));
}

void main();
