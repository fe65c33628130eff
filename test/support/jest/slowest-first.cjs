// Starts the slowest suites first, so that none of them runs alone at the end. Jest's own order needs an earlier run.
const path = require('node:path');
const { default: Sequencer } = require('@jest/test-sequencer');
const { ROOT, suiteOfSpec } = require('../../../tools/ci/select.cjs');

function secondsOf(test) {
  const spec = path.relative(ROOT, test.path);
  return suiteOfSpec(spec)?.slow?.[spec] ?? 0;
}

module.exports = class SlowestFirst extends Sequencer {
  async sort(tests) {
    return (await super.sort(tests)).sort((a, b) => secondsOf(b) - secondsOf(a));
  }
};
