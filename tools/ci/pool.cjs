// Runs jobs side by side, longest first.

/**
 * @typedef {import('./jobs.cjs').Job} Job
 * @typedef {import('./jobs.cjs').Result} Result
 */

/**
 * @param {Job} job
 * @param {Job[]} running
 * @param {number} cores
 * @returns {boolean} whether the job may start now
 */
function fits(job, running, cores) {
  /** @type {(...loads: string[]) => number} */
  const count = (...loads) => running.filter(({ load }) => loads.includes(load)).length;
  if (job.load === 'alone' || count('alone') > 0) {
    return running.length === 0;
  }
  if (job.load === 'background') {
    return count('background') < cores;
  }
  if (job.load === 'light') {
    // A second one takes a place that the other jobs have left.
    return count('light') === 0 || count('light', 'normal', 'heavy') < cores + 1;
  }
  if (job.load === 'heavy' && count('heavy') > 0) {
    return false;
  }
  // More jobs than cores, because they spend much of their time waiting for machines.
  return count('normal', 'heavy') < cores + 1;
}

/**
 * Heavy jobs run one after another, so they start before the others, in the table's order. Those that run alone come last.
 * @type {Record<Job['load'], number>}
 */
const RANK = { heavy: 0, normal: 1, light: 1, background: 1, alone: 2 };

/**
 * @param {Job[]} jobs
 * @param {number} cores
 * @param {(job: Job) => Promise<Result>} run
 * @returns {Promise<Result[]>} in the order in which they ended, without the jobs whose preparation failed
 */
async function runPool(jobs, cores, run) {
  const waiting = new Set(
    jobs.toSorted((a, b) => RANK[a.load] - RANK[b.load] || (a.load === 'heavy' ? 0 : b.seconds - a.seconds)),
  );
  /** @type {Map<Job, Promise<Result>>} */
  const running = new Map();
  /** @type {Result[]} */
  const results = [];
  /** @type {(job: Job) => boolean} */
  const isPrepared = ({ after }) => !after || results.some(({ job, code }) => job === after && code === 0);
  for (;;) {
    for (const job of waiting) {
      if (isPrepared(job) && fits(job, [...running.keys()], cores)) {
        waiting.delete(job);
        running.set(job, run(job));
      }
    }
    if (running.size === 0) {
      return results;
    }
    const result = await Promise.race(running.values());
    running.delete(result.job);
    results.push(result);
  }
}

module.exports = { runPool };
