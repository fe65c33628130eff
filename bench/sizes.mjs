// What a control plane's machine holds. Real Kubernetes servers get generated CRDs, pods and Secrets, in steps, for as long
// as the API server's live heap stays below the level at which Quorate advises a larger size. They then restart on that
// data, with the size's soft memory limit and without one. Nothing limits their memory or CPU otherwise.
import { createRequire } from 'node:module';
import { KUBERNETES, LoadedControlPlane } from './loaded-control-plane.mjs';
import { progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { apiServerMemoryLimit, LIVE_HEAP_SHARE } = require('../src/domain/sizes/api-server-memory.ts');
const { BUILT_IN_TIERS } = require('../src/domain/sizes/size-tiers.ts');

const STEP = { crds: 10, pods: 30, secretMb: 1 };
const MAX_STEPS = 200;

const loadOf = (steps) => ({
  crds: STEP.crds * steps,
  pods: STEP.pods * steps,
  secretMb: STEP.secretMb * steps,
});
const describe = ({ crds, pods, secretMb }) => `${crds} CRDs, ${pods} pods, ${secretMb} MB of Secrets`;
const mib = (bytes, digits = 0) => `${(bytes / 2 ** 20).toFixed(digits)} MiB`;

async function heapAt(plane, load) {
  await plane.growTo(load);
  await plane.use();
  const bytes = await plane.liveHeapBytes();
  progress(`${describe(load)}: ${mib(bytes)} of live heap`);
  return bytes;
}

async function withControlPlane(work) {
  const plane = new LoadedControlPlane();
  try {
    await plane.create();
    await plane.restart();
    return await work(plane);
  } finally {
    await plane.remove();
  }
}

/** The live heap that each kind of object adds, which lets a reader work out another mix. */
async function measureCosts(plane, { crds, pods, secretMb }) {
  const empty = await heapAt(plane, loadOf(0));
  const withPods = await heapAt(plane, { crds: 0, pods, secretMb: 0 });
  const withSecrets = await heapAt(plane, { crds: 0, pods, secretMb });
  const withCrds = await heapAt(plane, { crds, pods, secretMb });
  return [
    report(`live heap of an empty Kubernetes ${KUBERNETES}`, mib(empty)),
    report('added by a CRD', mib((withCrds - withSecrets) / crds, 1), `of ${crds}`),
    report('added by 1,000 pods', mib(((withPods - empty) / pods) * 1000), `of ${pods}`),
    report('added by 1 MB of Secrets', mib((withSecrets - withPods) / secretMb, 1), `of ${secretMb}`),
  ];
}

async function restartAndUse(plane, limitBytes) {
  await plane.restart(limitBytes);
  await plane.use();
  const [api, ...others] = await Promise.all(
    ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map((name) => plane.usageOf(name)),
  );
  const othersBytes = others.reduce((sum, { peakBytes }) => sum + peakBytes, 0);
  const limit = limitBytes === undefined ? 'no limit' : `a limit of ${mib(limitBytes)}`;
  progress(
    `With ${limit}: ${mib(api.peakBytes)} and ${api.cpuSeconds} CPU seconds, others ${mib(othersBytes)}`,
  );
  return { ...api, othersBytes };
}

/** Grows until one more step would pass `targetBytes`. Far from that it takes many steps at once. */
async function growWithin(plane, targetBytes, maxSteps) {
  const first = plane.load.crds / STEP.crds;
  const start = await heapAt(plane, loadOf(first));
  let heap = start;
  let added = 0;
  for (let stride = 1; stride > 0 && added < maxSteps;) {
    added = Math.min(maxSteps, added + stride);
    heap = await heapAt(plane, loadOf(first + added));
    const stepsLeft = Math.floor((targetBytes - heap) / ((heap - start) / added));
    stride = Math.min(stepsLeft, Math.ceil(stepsLeft * 0.75), 4 * added);
  }
  return heap;
}

async function measureSize(plane, name, maxSteps) {
  const { memoryBytes } = BUILT_IN_TIERS.find((tier) => tier.name === name).shape;
  const limit = apiServerMemoryLimit(memoryBytes);
  const heap = await growWithin(plane, limit * LIVE_HEAP_SHARE, maxSteps);
  const limited = await restartAndUse(plane, limit);
  const free = await restartAndUse(plane);
  return [
    report(`${name} holds`, describe(plane.load), `live heap ${mib(heap)}, soft limit ${mib(limit)}`),
    report(
      `${name}: the API server's peak memory after a restart, over that without the limit`,
      `${(limited.peakBytes / free.peakBytes).toFixed(2)}x`,
      `${mib(limited.peakBytes)} and ${mib(free.peakBytes)}; the controller manager and scheduler ${mib(limited.othersBytes)}`,
    ),
    report(
      `${name}: its CPU time, over that without the limit`,
      `${(limited.cpuSeconds / free.cpuSeconds).toFixed(2)}x`,
      `${limited.cpuSeconds.toFixed(0)} s and ${free.cpuSeconds.toFixed(0)} s`,
    ),
  ];
}

export const SMOKE = { sizes: ['xs'], maxSteps: 1, sample: { crds: 2, pods: 20, secretMb: 1 } };

/** BENCH_SIZES lists built-in sizes, from small to large. The host needs three times the memory of the largest. */
export async function run({
  sizes = (process.env.BENCH_SIZES ?? 'xs,s').split(','),
  maxSteps = MAX_STEPS,
  sample = { crds: 30, pods: 1000, secretMb: 20 },
} = {}) {
  const results = await withControlPlane((plane) => measureCosts(plane, sample));
  await withControlPlane(async (plane) => {
    for (const name of sizes) results.push(...(await measureSize(plane, name, maxSteps)));
  });
  return results;
}
