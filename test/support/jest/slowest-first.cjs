// Starts the slowest suites first, so that none of them runs alone at the end. Jest's own order needs an earlier run.
const { default: Sequencer } = require('@jest/test-sequencer');

const SLOWEST = [
  'browser/console',
  'world/histories',
  'e2e/survives-kills',
  'e2e/real-',
  'e2e/',
  'scenarios/backups',
  'scenarios/talos-behavior',
  'contract/kubernetes',
  'contract/on-kubernetes',
  'check/check-provider',
  'integration/cluster-life',
  'sdk/agent.spec',
];

function rank({ path }) {
  const index = SLOWEST.findIndex((name) => path.includes(`/${name}`));
  return index < 0 ? SLOWEST.length : index;
}

module.exports = class SlowestFirst extends Sequencer {
  async sort(tests) {
    return (await super.sort(tests)).sort((a, b) => rank(a) - rank(b));
  }
};
