// Turns suites into jobs, which are shell commands, and runs one.
const { spawn } = require('node:child_process');
const { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const path = require('node:path');
const { RECORDED } = require('./durations.cjs');
const { pathWith } = require('./programs.cjs');
const { ROOT, isUnder, specsOf } = require('./select.cjs');
const { JEST, jestOn } = require('./suites.cjs');

/**
 * @typedef {import('./suites.cjs').Suite} Suite
 * @typedef {import('./durations.cjs').Durations} Durations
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
 * @typedef {object} Result
 * @property {Job} job
 * @property {number} code
 * @property {string} output
 * @property {number} seconds
 * @property {Durations} specs those of the spec files that it ran
 */

/** Spec files share a job only up to this duration, so that the run does not end with one long job. */
const JOB_SECONDS = 600;

/**
 * What has no recorded duration fills a job.
 * @type {(name: string, durations: Durations) => number}
 */
const secondsOf = (name, durations) => durations[name] ?? JOB_SECONDS;

/**
 * @param {Suite} suite
 * @param {Durations} durations
 * @returns {Job[]} one job for each spec file, unless they share jobs
 */
function jestJobs(suite, durations) {
  const { name, projects = [], heavy, sharesJobs, load = 'normal' } = suite;
  /** @type {{ specs: string[], seconds: number, load: Job['load'] }[]} */
  const groups = [];
  for (const spec of specsOf(suite).sort((a, b) => secondsOf(b, durations) - secondsOf(a, durations))) {
    const seconds = secondsOf(spec, durations);
    const isHeavy = isUnder(spec, heavy);
    const group = groups.find(
      (one) => sharesJobs && !isHeavy && one.load === load && one.seconds + seconds <= JOB_SECONDS,
    );
    if (group === undefined) {
      groups.push({ specs: [spec], seconds, load: isHeavy ? 'heavy' : load });
    } else {
      group.specs.push(spec);
      group.seconds += seconds;
    }
  }
  return groups.map(({ specs, ...group }) => ({
    ...group,
    title: specs.length > 1 ? `${name}: ${specs[0]} and ${specs.length - 1} more` : specs.join(),
    suite,
    command: jestOn(projects.join(' '), ...specs),
  }));
}

/**
 * @param {Suite} suite
 * @param {Durations} [durations]
 * @returns {Job[]}
 */
function jobsOf(suite, durations = RECORDED) {
  const { name, commands, prepare, load = 'normal' } = suite;
  const jobs =
    commands?.map((command) => ({
      title: `${name}: ${command.replace(JEST, 'jest')}`,
      suite,
      command,
      seconds: secondsOf(command, durations),
      load,
    })) ?? jestJobs(suite, durations);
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
  const durationsFile = path.join(folder, 'durations');
  writeFileSync(durationsFile, '');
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
      TEST_DURATIONS_FILE: durationsFile,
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
  const lines = readFileSync(durationsFile, 'utf8').split('\n').slice(0, -1);
  const specs = Object.fromEntries(lines.map((line) => JSON.parse(line)));
  rmSync(folder, { recursive: true });
  const seconds = (Date.now() - started) / 1000;
  console.log(`\n=== ${job.title} (${Math.round(seconds)} s)\n${output}`);
  return { job, code, output, seconds, specs };
}

module.exports = { jobsOf, runJob };
