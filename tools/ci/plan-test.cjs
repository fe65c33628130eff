// Which commands `npm test`, `npm run test:rest` and `npm run test:all` run.
const path = require('node:path');
const { ROOT, isUnder, specsOf, suitesOfRun } = require('./select.cjs');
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
 * @returns {Suite[]} those with a spec file of that name or path, or with that folder
 */
function suitesNamedBy(pattern) {
  const name = path.isAbsolute(pattern) ? path.relative(ROOT, pattern) : path.normalize(pattern);
  const withFile = SUITES.filter((suite) => specsOf(suite).some((spec) => `/${spec}`.endsWith(`/${name}`)));
  return withFile.length > 0 ? withFile : SUITES.filter(({ files }) => isUnder(`${name}/`, files));
}

/**
 * The caller's selection replaces the part. A pattern searches the whole stage `test`, and also the suite that it names.
 * @param {string} part `daily`, `rest` or `all`
 * @param {{ patterns: string[], testNamePattern?: string, selectProjects?: string[] }} selection from Jest's arguments
 * @returns {{ commands: string[], needs: string[] }} shell commands that take those arguments, and their programs
 */
function planTest(part, { patterns, testNamePattern, selectProjects }) {
  if (selectProjects !== undefined) {
    return { commands: [`${JEST} "$@"`], needs: [] };
  }
  if (patterns.length === 0) {
    return { commands: [jestOn(STAGE, testNamePattern === undefined ? FILTERS[part] : '')], needs: [] };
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
