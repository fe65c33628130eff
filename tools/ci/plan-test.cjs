// Which commands `npm test`, `npm run test:rest` and `npm run test:all` run.
const path = require('node:path');
const { ROOT, specsOf, suitesOfRun } = require('./select.cjs');
const { JEST, SUITES } = require('./suites.cjs');

/** @typedef {import('./suites.cjs').Suite} Suite */

const STAGE = suitesOfRun('test');
const DAILY = STAGE.flatMap(({ daily, files = [] }) => (daily ? files : [])).join('|');

/** @type {Record<string, string>} */
const FILTERS = {
  daily: `--testPathPatterns '^(${DAILY})'`,
  rest: `--testPathIgnorePatterns '<rootDir>/(${DAILY})'`,
  all: '',
};

/** @type {(suites: Suite[], filter?: string) => string} */
function jestOn(suites, filter = '') {
  const names = new Set(suites.flatMap(({ projects = [] }) => projects));
  return `${JEST} "$@" --selectProjects ${[...names].join(' ')} ${filter}`.trim();
}

/**
 * @param {string} pattern
 * @returns {Suite[]} those with a spec file of that name or path
 */
function suitesNamedBy(pattern) {
  const end = `/${path.isAbsolute(pattern) ? path.relative(ROOT, pattern) : path.normalize(pattern)}`;
  return SUITES.filter((suite) => specsOf(suite).some((spec) => `/${spec}`.endsWith(end)));
}

/**
 * Patterns replace the part. They search the whole stage `test`, and one that names a spec file also searches its suite.
 * @param {string} part `daily`, `rest` or `all`
 * @param {string[]} patterns those among the caller's arguments
 * @returns {{ commands: string[], needs: string[] }} shell commands that take those arguments, and their programs
 */
function planTest(part, patterns) {
  if (patterns.length === 0) {
    return { commands: [jestOn(STAGE, FILTERS[part])], needs: [] };
  }
  const named = patterns.map(suitesNamedBy);
  const others = [...new Set(named.flat())].filter((suite) => !STAGE.includes(suite));
  // The command of such a suite creates its namespaces, outside which its tests must not run.
  const sandboxed = others.filter(({ commands }) => commands !== undefined);
  const plain = others.filter((suite) => !sandboxed.includes(suite));
  const needsJest = named.some(
    (suites) => suites.length === 0 || suites.some((suite) => !sandboxed.includes(suite)),
  );
  return {
    commands: [
      ...(plain.length > 0 ? ['node tools/setup.mjs'] : []),
      ...(needsJest ? [jestOn([...STAGE, ...plain])] : []),
      ...sandboxed.flatMap(({ commands = [] }) => commands.map((command) => `${command} -- "$@"`)),
    ],
    needs: others.flatMap(({ needs = [] }) => needs),
  };
}

module.exports = { planTest };
