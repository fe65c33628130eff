// How long each spec file and each command took in the runs of `.ci/run --record`. Jobs and Jest start the longest first,
// and `npm run test:changed` chooses what fits into its time.
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const path = require('node:path');
const { ROOT, suiteOfSpec } = require('./select.cjs');
const { SUITES } = require('./suites.cjs');

/**
 * @typedef {import('./jobs.cjs').Result} Result
 * @typedef {Record<string, number>} Durations seconds, by the path of a spec file or by a suite's command
 */

const FILE = path.join(__dirname, 'durations.json');

/** @type {Durations} */
const RECORDED = JSON.parse(readFileSync(FILE, 'utf8'));

const COMMANDS = new Set(SUITES.flatMap(({ commands = [] }) => commands));

/** @type {(name: string) => boolean} */
const stillExists = (name) =>
  COMMANDS.has(name) || (name.endsWith('.spec.ts') && existsSync(path.join(ROOT, name)));

/**
 * A sample may run only part of a spec file, and another stage runs it with other settings.
 * @param {Result} result
 * @returns {[string, number][]}
 */
function measuredBy({ job: { suite, command }, seconds, specs }) {
  const own = Object.entries(specs).filter(
    ([spec]) => !suite.sampleOf && suiteOfSpec(spec)?.stage === suite.stage,
  );
  return [[command, seconds], ...own];
}

/**
 * A job that failed may have ended early, or waited for a timeout.
 * @param {Durations} recorded
 * @param {Result[]} results
 * @returns {Durations} the recorded ones, updated from the jobs that passed
 */
function updateDurations(recorded, results) {
  const measured = results.filter(({ code }) => code === 0).flatMap(measuredBy);
  return Object.fromEntries(
    [...new Map([...Object.entries(recorded), ...measured])]
      .filter(([name]) => stillExists(name))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, seconds]) => [name, Math.round(seconds * 10) / 10]),
  );
}

/** @param {Durations} durations */
function saveDurations(durations) {
  writeFileSync(FILE, `${JSON.stringify(durations, null, 2)}\n`);
}

module.exports = { RECORDED, saveDurations, updateDurations };
