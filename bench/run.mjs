// npm run bench [-- [--smoke] NAME...]: prints each figure with its baseline from the same run. A missed target is not
// a failure. --smoke runs each benchmark with its exported SMOKE options, only to check that it still works.
import os from 'node:os';
import { progress } from './measure.mjs';

const BENCHMARKS = [
  { name: 'fleet', alias: 'B2', file: './fleet.mjs' },
  { name: 'idle', alias: 'B3', file: './idle-clusters.mjs' },
  { name: 'api', alias: 'B1', file: './api.mjs' },
  { name: 'syncs', file: './syncs.mjs' },
  { name: 'watch', alias: 'B4', file: './watch.mjs' },
  { name: 'agents', alias: 'B5', file: './agents.mjs' },
  { name: 'reconcile', alias: 'B6', file: './reconcile-throughput.mjs' },
  { name: 'planner', alias: 'B7', file: './planner.mjs' },
  { name: 'backup', alias: 'B8', file: './backup-stream.mjs' },
  { name: 'backup-fleet', file: './backup-fleet.mjs' },
  { name: 'backup-interval', file: './backup-interval.mjs' },
  { name: 'growth', file: './growth.mjs' },
  { name: 'simulation', alias: 'B9', file: './worlds.mjs' },
  { name: 'gateways', alias: 'B10', file: './gateways.mjs' },
  { name: 'kubectl', file: './kubectl.mjs' },
  { name: 'console', alias: 'B12', file: './console.mjs' },
  { name: 'upgrade', alias: 'B13', file: './upgrade.mjs' },
  { name: 'monitoring', alias: 'B14', file: './monitoring.mjs' },
  { name: 'templates', alias: 'B15', file: './templates.mjs' },
  { name: 'link', file: './link.mjs' },
  { name: 'fairness', file: './fairness.mjs' },
  { name: 'periodic', file: './periodic.mjs' },
  { name: 'breadth', file: './breadth.mjs' },
  { name: 'cold-start', file: './cold-start.mjs' },
  { name: 'standby', file: './standby.mjs' },
  { name: 'detection', file: './detection.mjs' },
  { name: 'sizes', file: './sizes.mjs' },
  { name: 'scale', file: './scale.mjs' },
];

/** @param {string} wanted */
function findBenchmark(wanted) {
  const found = BENCHMARKS.find(({ name, alias }) => wanted === name || wanted === alias);
  if (found !== undefined) return found;
  console.error(
    `Unknown benchmark ${wanted}. Choose from: ${BENCHMARKS.map(({ name }) => name).join(', ')}.`,
  );
  process.exit(2);
}

/** @type {(benchmark: { name: string, file: string }, isSmoke: boolean) => Promise<void>} */
async function runBenchmark({ name, file }, isSmoke) {
  progress(`Running ${name}`);
  const { run, SMOKE } = await import(file);
  if (isSmoke && SMOKE === undefined) throw new Error(`${file} exports no SMOKE options.`);
  const print = (reports) => {
    for (const { what, figure, remark } of reports) {
      console.log(`${name}  ${what}: ${figure}${remark && ` (${remark})`}`);
      if (/NaN|undefined/.test(figure)) throw new Error(`No figure was measured for "${what}".`);
    }
  };
  // A long benchmark prints the figures of each part as it ends, so that a later failure does not lose them.
  print(await run(isSmoke ? SMOKE : undefined, print));
}

const isSmoke = process.argv.includes('--smoke');
const names = process.argv.slice(2).filter((argument) => argument !== '--smoke');
const selected = names.length > 0 ? names.map(findBenchmark) : BENCHMARKS;
console.log(
  `Node ${process.version}, ${os.cpus().length} x ${os.cpus()[0].model}, ${Math.round(os.totalmem() / 2 ** 30)} GiB`,
);
let failed = 0;
for (const benchmark of selected) {
  try {
    await runBenchmark(benchmark, isSmoke);
  } catch (error) {
    failed += 1;
    console.error(`${benchmark.name} failed:`, error);
  }
}
if (isSmoke) console.log(`${selected.length - failed} passed, ${failed} failed`);
// A failed benchmark may leave a socket or timer open.
process.exit(failed === 0 ? 0 : 1);
