// The program behind .ci/run. It uses only Node, because node_modules may not exist yet.
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { RECORDED, saveDurations, updateDurations } = require('./durations.cjs');
const { installPrograms } = require('./programs.cjs');
const { runSuites } = require('./run-suites.cjs');
const { ROOT, specsOf, stagesOf, suitesOfRun } = require('./select.cjs');

/** @typedef {import('./suites.cjs').Suite} Suite */

const ALL = suitesOfRun('full');
const NAMES = new Set(ALL.flatMap(({ stage, name, tier }) => (tier === 'gate' ? [stage] : [stage, name])));

const USAGE = `Usage:
  .ci/run                 the gate (check, npm test and test:rest), and then the default suites
  .ci/run gate            only the gate
  .ci/run full            every stage
  .ci/run STAGE | SUITE   one of: ${[...NAMES].join(', ')}
  .ci/run --record [RUN]  also save the durations in tools/ci/durations.json
  .ci/run --stages [RUN]  list the stages of a run, such as push, each with the pattern of its spec files`;

/** @param {Suite[]} suites */
function listStages(suites) {
  for (const stage of stagesOf(suites)) {
    const own = suites.filter((suite) => suite.stage === stage);
    const specs = own.flatMap((suite) => (suite.tier === 'gate' ? (suite.files ?? []) : specsOf(suite)));
    console.log(specs.length > 0 ? `${stage} ^(${specs.join('|')})` : stage);
  }
}

/**
 * Installs the programs while the packages are installed and the source is built.
 * @param {Suite[]} suites
 */
async function setUp(suites) {
  const setup = once(spawn(process.execPath, ['tools/setup.mjs'], { cwd: ROOT, stdio: 'inherit' }), 'exit');
  try {
    installPrograms(suites.flatMap(({ needs }) => needs ?? []));
  } finally {
    await setup;
  }
  const [code] = await setup;
  if (code !== 0) {
    throw new Error('The setup failed.');
  }
}

/**
 * @param {string[]} args
 * @returns {Promise<number>} the exit code
 */
async function main(args) {
  const lists = args[0] === '--stages';
  const records = args[0] === '--record';
  const [word = lists ? 'full' : 'default', ...surplus] = args.slice(lists || records ? 1 : 0);
  const run = word === 'all' ? 'default' : word;
  const suites = suitesOfRun(run);
  if (suites.length === 0 || surplus.length > 0) {
    console.error(`${USAGE}\n0 passed, 1 failed`);
    return 2;
  }
  if (lists) {
    listStages(suites);
    return 0;
  }
  await setUp(suites);
  const others = ALL.filter((suite) => !suites.includes(suite)).map(({ name }) => name);
  const { ok, report, results } = await runSuites(suites, {
    leftOut: others.length > 0 ? [`Only .ci/run full has all of these: ${others.join(', ')}.`] : [],
    skipsUnavailable: run === 'default',
  });
  if (records) {
    saveDurations(updateDurations(RECORDED, results));
  }
  console.log(report);
  return ok ? 0 : 1;
}

// An exit stops the jobs.
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => process.exit(130));
}

main(process.argv.slice(2)).then(
  (code) => (process.exitCode = code),
  (error) => {
    console.error(`${error.message}\n0 passed, 1 failed`);
    process.exitCode = 1;
  },
);
