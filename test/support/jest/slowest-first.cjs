// Starts the slowest suites first, so that none of them runs alone at the end. Jest's own order needs an earlier run.
const path = require('node:path');
const { default: Sequencer } = require('@jest/test-sequencer');
const { RECORDED } = require('../../../tools/ci/durations.cjs');
const { ROOT } = require('../../../tools/ci/select.cjs');

const secondsOf = (test) => RECORDED[path.relative(ROOT, test.path)] ?? 0;

module.exports = class SlowestFirst extends Sequencer {
  async sort(tests) {
    return (await super.sort(tests)).sort((a, b) => secondsOf(b) - secondsOf(a));
  }
};
