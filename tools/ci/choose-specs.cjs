// Which of the spec files that a change can affect `npm run test:changed` runs at once.
const { suiteOfSpec } = require('./select.cjs');

/** The sum of the chosen files' recorded durations. With Jest's start, two cores take about a minute and a half. */
const BUDGET_SECONDS = 120;

/**
 * A feature has its name in every layer, and in its tests. Those of the manual check every page.
 * @param {string} file
 * @returns {string[]} the words of its path after the layer, in the singular
 */
const wordsOf = (file) =>
  file
    .replace(/\.md$/, '/manual')
    .replace(/^(src|test|console)\/([^/]+\/)?|(\.spec)?\.\w+$/g, '')
    .split(/\W/)
    .map((word) => word.replace(/s$/, ''));

/**
 * Chooses every changed spec file. The others follow while they fit: first those with most of the changed files' words,
 * where being part of `npm test` counts as one, and among equals the quickest.
 * @param {string[]} specs
 * @param {string[]} changed
 * @param {import('./durations.cjs').Durations} durations
 * @returns {string[]}
 */
function chooseSpecs(specs, changed, durations) {
  const changedWords = new Set(changed.flatMap(wordsOf));
  const candidates = specs.map((spec) => {
    const shared = new Set(wordsOf(spec).filter((word) => changedWords.has(word)));
    const nearness = shared.size + (suiteOfSpec(spec)?.daily ? 1 : 0);
    return { spec, nearness, isChanged: changed.includes(spec), seconds: durations[spec] ?? 0 };
  });
  candidates.sort(
    (a, b) => Number(b.isChanged) - Number(a.isChanged) || b.nearness - a.nearness || a.seconds - b.seconds,
  );
  const chosen = [];
  let total = 0;
  for (const { spec, isChanged, seconds } of candidates) {
    if (isChanged || total + seconds <= BUDGET_SECONDS) {
      chosen.push(spec);
      total += seconds;
    }
  }
  return chosen;
}

module.exports = { chooseSpecs };
