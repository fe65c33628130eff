// Runs suites: first those of the gate, and the others only if the gate passed.
const { availableParallelism } = require('node:os');
const { jobsOf, runJob } = require('./jobs.cjs');
const { runPool } = require('./pool.cjs');
const { describeRun, totalOf } = require('./report.cjs');

/**
 * @typedef {import('./suites.cjs').Suite} Suite
 * @typedef {import('./jobs.cjs').Job} Job
 * @typedef {import('./jobs.cjs').Result} Result
 */

const UNAVAILABLE = 3;

/**
 * @param {Suite[]} suites
 * @param {object} [options]
 * @param {string[]} [options.leftOut] what the caller did not select
 * @param {boolean} [options.skipsUnavailable] whether a suite whose input is not available here is left out, or fails
 * @param {(job: Job) => Promise<Result>} [options.run]
 * @returns {Promise<{ ok: boolean, report: string, results: Result[] }>}
 */
async function runSuites(suites, { leftOut = [], skipsUnavailable = false, run = runJob } = {}) {
  /** @type {(selected: Suite[]) => Promise<Result[]>} */
  const pool = (selected) =>
    runPool(
      selected.flatMap((suite) => jobsOf(suite)),
      availableParallelism(),
      run,
    );
  const others = suites.filter(({ tier }) => tier !== 'gate');
  const results = await pool(suites.filter(({ tier }) => tier === 'gate'));
  const notes = [];
  if (totalOf(results).failed === 0) {
    for (const result of await pool(others)) {
      const { prepares, suite } = result.job;
      if (prepares && result.code === UNAVAILABLE && (skipsUnavailable || suite.optional)) {
        notes.push(`${suite.name}: ${result.output.trim().split('\n').at(-1)}`);
      } else {
        results.push(result);
      }
    }
  } else if (others.length > 0) {
    notes.push(`Because the gate failed: ${others.map(({ name }) => name).join(', ')}.`);
  }
  const report = describeRun(results, [...notes, ...leftOut], process.uptime());
  return { ok: totalOf(results).failed === 0, report, results };
}

module.exports = { runSuites };
