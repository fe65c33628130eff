// The planner alone, one snapshot -> one plan, and how its cost grows with the machines.
import { createRequire } from 'node:module';
import { median, progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { planCluster } = require('../dist/domain/planner/plan-cluster.js');
require('../test/support/typescript.cjs').readTypeScript();
const { aCluster, T0 } = require('../test/support/a-cluster.ts');

const CONTROL_PLANES = ['a', 'b', 'c', 'd', 'e'];

/** A healthy cluster. The tests' builder is type-checked, so it has every field that the planner reads. */
function snapshot(workers) {
  const cluster = aCluster(CONTROL_PLANES.length)
    .set({ id: 'workers', name: 'workers', role: 'worker', sourceKind: 'class', replicas: workers })
    .with({ wasReady: true, bootstrapMachineId: 'a', bootstrappedAt: T0 });
  const names = Array.from({ length: workers }, (_, index) => `w-${index}`);
  const add = (name, values, facts) =>
    cluster
      .machine(name, 'ready', { history: { healthyAt: T0 }, ...values })
      .seen(name, { nodeReady: true, ...facts });
  for (const name of CONTROL_PLANES) add(name, {}, { peersUp: [...CONTROL_PLANES, ...names] });
  for (const name of names) add(name, { setId: 'workers' });
  return cluster.build();
}

/** Milliseconds of one plan: the median of batches. No pass sees a snapshot twice, and what was found in one is kept. */
function cost(given, batchSize) {
  progress(`Planning for ${given.machines.length} machines`);
  const plan = () => planCluster({ ...given, machines: given.machines.map((one) => ({ ...one })) });
  for (let i = 0; i < 2 * batchSize; i += 1) plan();
  const samples = Array.from({ length: 15 }, () => {
    const start = performance.now();
    for (let i = 0; i < batchSize; i += 1) plan();
    return (performance.now() - start) / batchSize;
  });
  return median(samples);
}

export const SMOKE = { batchSize: 1 };

export function run({ batchSize = 100 } = {}) {
  const small = cost(snapshot(10), batchSize);
  const large = cost(snapshot(100), batchSize);
  const largest = cost(snapshot(1000), Math.ceil(batchSize / 10));
  const growth = largest / large / (1005 / 105);
  return [
    report('plan of 5 control planes and 10 workers', `${small.toFixed(3)} ms`),
    report('plan of 5 control planes and 100 workers', `${large.toFixed(3)} ms`, 'target < 2 ms'),
    report('cost from 105 to 1,005 machines, over linear growth', growth.toFixed(2), '1.0 is linear'),
  ];
}
