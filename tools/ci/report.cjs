// Counts the tests of finished jobs, and describes a run.
const { stagesOf } = require('./select.cjs');

/**
 * @typedef {import('./jobs.cjs').Result} Result
 * @typedef {{ passed: number, failed: number }} Count
 */

/** @type {(counts: Count[]) => Count} */
const sum = (counts) => ({
  passed: counts.reduce((total, { passed }) => total + passed, 0),
  failed: counts.reduce((total, { failed }) => total + failed, 0),
});

/**
 * Adds up a job's lines "N passed, N failed". A job that exits with an error, or runs no test, has failed at least once.
 * @param {Result} result
 * @returns {Count}
 */
function countOf({ job, code, output }) {
  const lines = [...output.matchAll(/^(\d+) passed, (\d+) failed/gm)];
  const { passed, failed } = sum(lines.map((line) => ({ passed: Number(line[1]), failed: Number(line[2]) })));
  const isBroken = code !== 0 || (passed === 0 && !job.prepares);
  return { passed, failed: Math.max(failed, isBroken ? 1 : 0) };
}

/** @type {(results: Result[]) => Count} */
const totalOf = (results) => sum(results.map(countOf));

/** @type {(count: Count) => string} */
const describeCount = ({ passed, failed }) => `${passed} passed, ${failed} failed`;

/** @type {(seconds: number) => string} */
const column = (seconds) => `${String(Math.round(seconds)).padStart(5)} s`;

/**
 * @param {Result} result
 * @returns {string[]} the lines from the job's first failure on, or its last lines
 */
function excerptOf({ job, code, output }) {
  const lines = output.split('\n').filter((line) => line.trim() !== '' && !line.includes('✓'));
  const first = lines.findIndex((line) => /^(--- | {2}● (?!Console))/.test(line));
  const shown = first < 0 ? lines.slice(-14) : lines.slice(first, first + 14);
  return [`${job.title} ended with ${code}`, ...shown.map((line) => `  ${line.slice(0, 200)}`)];
}

/**
 * @param {Result[]} results
 * @param {string[]} leftOut
 * @param {number} seconds the time of the whole run
 * @returns {string} a report that ends with "N passed, N failed"
 */
function describeRun(results, leftOut, seconds) {
  const stages = stagesOf(results.map(({ job }) => job.suite)).map((stage) => {
    const own = results.filter(({ job }) => job.suite.stage === stage);
    const time = own.reduce((total, result) => total + result.seconds, 0);
    return `${column(time)}  ${stage.padEnd(10)} ${describeCount(totalOf(own))}`;
  });
  const slowest = results.toSorted((a, b) => b.seconds - a.seconds).slice(0, 20);
  const failures = results.filter((result) => countOf(result).failed > 0);
  /** @type {[string, string[]][]} */
  const sections = [
    ['Slowest jobs', slowest.map((result) => `${column(result.seconds)}  ${result.job.title}`)],
    ['Time of each stage (jobs overlap)', [...stages, `${column(seconds)}  the whole run`]],
    ['Left out', leftOut],
    ['First failures', failures.slice(0, 4).flatMap(excerptOf)],
  ];
  const texts = sections
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => `=== ${title}\n${lines.join('\n')}`);
  return ['', ...texts, describeCount(totalOf(results))].join('\n\n');
}

module.exports = { describeRun, totalOf };
