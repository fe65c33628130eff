// Turns suites into jobs, which are shell commands, and runs one.
const { spawn } = require('node:child_process');
const { closeSync, mkdtempSync, openSync, readFileSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const path = require('node:path');
const { pathWith } = require('./programs.cjs');
const { ROOT, isUnder, specsOf } = require('./select.cjs');

/**
 * @typedef {import('./suites.cjs').Suite} Suite
 *
 * @typedef {object} Job
 * @property {string} title
 * @property {Suite} suite
 * @property {string} command
 * @property {number} seconds
 * @property {import('./suites.cjs').Load} load
 * @property {boolean} [prepares] whether it is the suite's `prepare`, which reports no tests
 * @property {Job} [after] a job that must succeed first
 *
 * @typedef {{ job: Job, code: number, output: string, seconds: number }} Result
 */

/**
 * @param {Suite} suite
 * @returns {Job[]} one job for each slow or heavy spec file, and one for each shard of the others
 */
function jestJobs(suite) {
  const { name, projects = [], slow = {}, heavy, shards = 1, load = 'normal' } = suite;
  // Without --forceExit, the timers of in-process servers would keep Jest running.
  const jest = `npx jest --runInBand --forceExit --selectProjects ${projects.join(' ')}`;
  /** @type {(specs: string[]) => string} */
  const commandOf = (specs) => `${jest} --runTestsByPath ${specs.join(' ')}`;
  const specs = specsOf(suite);
  const single = specs.filter((spec) => spec in slow || isUnder(spec, heavy));
  const others = specs.filter((spec) => !single.includes(spec));
  /** @type {Job[]} */
  const jobs = single.map((spec) => ({
    title: spec,
    suite,
    command: commandOf([spec]),
    seconds: slow[spec] ?? suite.seconds,
    load: isUnder(spec, heavy) ? 'heavy' : load,
  }));
  for (let shard = 0; shard < Math.min(shards, others.length); shard += 1) {
    const own = others.filter((_, index) => index % shards === shard);
    const part = shards > 1 ? `, shard ${shard + 1}` : '';
    const title = own.length > 1 ? `${name}${part}: ${own.length} files` : own.join();
    jobs.push({ title, suite, command: commandOf(own), seconds: suite.seconds, load });
  }
  return jobs;
}

/**
 * @param {Suite} suite
 * @returns {Job[]}
 */
function jobsOf(suite) {
  const { name, commands, prepare, seconds, load = 'normal' } = suite;
  const jobs =
    commands?.map((command) => ({ title: `${name}: ${command}`, suite, command, seconds, load })) ??
    jestJobs(suite);
  if (prepare === undefined) {
    return jobs;
  }
  /** @type {Job} */
  const after = {
    title: `${name}: preparation`,
    suite,
    command: prepare,
    // It starts first, because other jobs wait for it.
    seconds: Infinity,
    load: 'normal',
    prepares: true,
  };
  return [after, ...jobs.map((job) => ({ ...job, after }))];
}

/**
 * The numbers of the running jobs, by which their tests choose different ports.
 * @type {Set<number>}
 */
const slots = new Set();

/** @returns {number} the lowest free number */
function takeSlot() {
  let slot = 0;
  while (slots.has(slot)) {
    slot += 1;
  }
  slots.add(slot);
  return slot;
}

/**
 * Prints the job's output when it ends. That is collected in a file, because a pipe would stay open as long as any
 * process that the job left behind.
 * @param {Job} job
 * @returns {Promise<Result>}
 */
async function runJob(job) {
  console.log(`starting ${job.title} (at ${Math.round(process.uptime())} s)`);
  const started = Date.now();
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-job-'));
  const file = path.join(folder, 'output');
  const log = openSync(file, 'a');
  const slot = takeSlot();
  const niceness = job.load === 'background' ? '19' : '0';
  const child = spawn('nice', ['-n', niceness, 'bash', '-c', job.command], {
    cwd: ROOT,
    stdio: ['ignore', log, log],
    env: {
      ...process.env,
      ...job.suite.env,
      PATH: pathWith(job.suite.needs ?? []),
      TEST_JOB_SLOT: String(slot),
    },
  });
  const stop = () => child.kill();
  process.on('exit', stop);
  /** @type {number} */
  const code = await new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (status) => resolve(status ?? 1));
  });
  process.off('exit', stop);
  slots.delete(slot);
  closeSync(log);
  const output = readFileSync(file, 'utf8');
  rmSync(folder, { recursive: true });
  const seconds = (Date.now() - started) / 1000;
  console.log(`\n=== ${job.title} (${Math.round(seconds)} s)\n${output}`);
  return { job, code, output, seconds };
}

module.exports = { jobsOf, runJob };
