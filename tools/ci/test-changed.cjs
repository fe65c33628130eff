// npm run test:changed [BASE]: runs the checks and the quick tests that the changes since BASE can affect, quickest first,
// and names the slow suites that they also need. Uncommitted and new files count as changes.
const { spawnSync } = require('node:child_process');
const { existsSync } = require('node:fs');
const path = require('node:path');
const { jobsOf, runJob } = require('./jobs.cjs');
const { describeRun, totalOf } = require('./report.cjs');
const { ROOT, affectedSuites, suitesOfRun } = require('./select.cjs');

/** @typedef {import('./jobs.cjs').Job} Job */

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
  const jest = ['node_modules/jest/bin/jest.js', '--listTests', '--json', '--findRelatedTests'];
  const listed = outputOf(process.execPath, ...jest, ...files.map((file) => path.join(ROOT, file)));
  if (listed === undefined) {
    throw new Error('Jest could not list the related tests.');
  }
  return [.../** @type {Set<string>} */ (new Set(JSON.parse(listed)))].map((file) =>
    path.relative(ROOT, file),
  );
}

/** @type {(files: string[]) => string} */
const quoted = (files) => files.map((file) => `'${file.replaceAll("'", "'\\''")}'`).join(' ');

/**
 * @param {string[]} changed
 * @returns {Promise<boolean>} whether everything that ran passed
 */
async function test(changed) {
  const present = changed.filter((file) => existsSync(path.join(ROOT, file)));
  const affected = affectedSuites(changed, relatedSpecs(present));
  const slow = affected
    .filter(({ suite }) => suite.tier !== 'gate')
    .map(
      ({ suite: { name, stage } }) =>
        `This change also needs the suite ${name} of the stage ${stage}: .ci/run ${name}`,
    );
  /** @type {Job[]} */
  const jobs = [
    ...suitesOfRun('check')
      .flatMap(jobsOf)
      .map((job) => ({ ...job, title: 'check', command: `${job.command} --files ${quoted(present)}` })),
    ...affected
      .filter(({ suite }) => suite.tier === 'gate')
      .map(({ suite, specs }) => ({
        title: `${suite.name}: ${specs.length} files`,
        suite,
        command: `npx jest --runTestsByPath ${quoted(specs)} --selectProjects ${suite.projects?.join(' ')}`,
        seconds: suite.seconds,
        load: /** @type {const} */ ('alone'),
      })),
  ];
  const results = [];
  for (const job of jobs) {
    if (totalOf(results).failed > 0) {
      slow.unshift(`Because of the failure: ${job.title}.`);
    } else {
      results.push(await runJob(job));
    }
  }
  console.log(describeRun(results, slow, process.uptime()));
  return totalOf(results).failed === 0;
}

async function main() {
  const [asked, ...surplus] = process.argv.slice(2);
  const base = asked ?? BASES.find((candidate) => changedSince(candidate)?.length) ?? 'HEAD';
  const changed = changedSince(base);
  if (changed === undefined || surplus.length > 0) {
    console.error(
      'Usage: npm run test:changed [BASE]. BASE must be one commit or branch of this repository.',
    );
    process.exit(2);
  }
  console.log(`Files changed since ${base}: ${changed.length}`);
  process.exitCode = (await test(changed)) ? 0 : 1;
}

void main();
