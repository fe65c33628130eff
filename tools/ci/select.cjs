// Which suites a run, a spec file or a change belongs to.
const { readdirSync } = require('node:fs');
const path = require('node:path');
const { SUITES } = require('./suites.cjs');

/** @typedef {import('./suites.cjs').Suite} Suite */

const ROOT = path.resolve(__dirname, '../..');
const TIERS = ['gate', 'default', 'push', 'nightly'];

/** @type {(file: string, prefixes?: string[]) => boolean} */
const isUnder = (file, prefixes = []) => prefixes.some((prefix) => file.startsWith(prefix));

/** @type {(suites: Suite[]) => string[]} */
const stagesOf = (suites) => [...new Set(suites.map(({ stage }) => stage))];

/**
 * @param {string} run a tier, a stage, `full`, or the name of a suite
 * @returns {Suite[]} none for any other word
 */
function suitesOfRun(run) {
  const tier = TIERS.indexOf(run === 'full' ? 'nightly' : run);
  const isStage = stagesOf(SUITES).includes(run);
  const selected = SUITES.filter((suite) => {
    if (tier >= 0) {
      return TIERS.indexOf(suite.tier) <= tier;
    }
    return isStage ? suite.stage === run : suite.name === run && suite.tier !== 'gate';
  });
  return selected.filter(({ sampleOf }) => !selected.some(({ name }) => name === sampleOf));
}

/**
 * @param {string} spec
 * @returns {Suite | undefined}
 */
function suiteOfSpec(spec) {
  const matches = SUITES.flatMap((suite) =>
    (suite.files ?? []).filter((prefix) => spec.startsWith(prefix)).map(({ length }) => ({ suite, length })),
  );
  return matches.sort((a, b) => b.length - a.length)[0]?.suite;
}

/**
 * @param {Suite} suite
 * @returns {string[]} its spec files
 */
function specsOf(suite) {
  const folders = new Set((suite.files ?? []).map((prefix) => prefix.slice(0, prefix.lastIndexOf('/'))));
  return [...folders]
    .flatMap((folder) =>
      readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
        (file) => `${folder}/${file}`,
      ),
    )
    .filter((file) => file.endsWith('.spec.ts') && suiteOfSpec(file) === suite)
    .sort();
}

/**
 * @param {string[]} changed the changed files
 * @param {string[]} related the spec files that are or import one of them
 * @returns {{ suite: Suite, specs: string[] }[]} each suite that the change can affect, with the spec files to run
 */
function affectedSuites(changed, related) {
  const sources = changed.filter((file) => !file.endsWith('.spec.ts'));
  return SUITES.flatMap((suite) => {
    if (sources.some((file) => isUnder(file, suite.covers))) {
      return [{ suite, specs: specsOf(suite) }];
    }
    const specs = related.filter((spec) => suiteOfSpec(spec) === suite);
    return specs.length > 0 ? [{ suite, specs }] : [];
  });
}

module.exports = { ROOT, affectedSuites, isUnder, specsOf, stagesOf, suiteOfSpec, suitesOfRun };
