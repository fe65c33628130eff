// Creates and deletes three-machine clusters, all at once, on one server. The baseline is the previous release.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { cpuShares, perSecond, ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, destroy, measured, spread } from './fleet/workload.mjs';
import { percentile, progress, report } from './measure.mjs';

export const SMOKE = { clusters: 2, baseline: false };

function previousRelease() {
  const script = path.join(import.meta.dirname, '../tools/previous-release.mjs');
  return execFileSync(process.execPath, [script], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();
}

function lifecycle(count, root) {
  progress(`starting ${root === undefined ? 'this checkout' : 'the previous release'}`);
  return withStack({ root }, async (stack) => {
    const clusters = spread('fleet', count, await createTenants(stack, 1));
    return measured(stack, async () => ({
      created: await measured(stack, () => create(stack, clusters)),
      deleted: await measured(stack, () => destroy(stack, clusters)),
    }));
  });
}

/** @param {{ clusters?: number, baseline?: boolean }} options */
export async function run({ clusters = 100, baseline = true } = {}) {
  const before = baseline ? await lifecycle(clusters, previousRelease()) : undefined;
  const now = await lifecycle(clusters);
  const row = (what, read, format, target) => {
    const remarks = [
      before && `${ratio(read(now), read(before))} of ${format(read(before))}`,
      target && `target ${target}`,
    ];
    return report(what, format(read(now)), remarks.filter(Boolean).join('; '));
  };
  const rate = ({ elapsed }) => (1000 * clusters) / elapsed;
  return [
    row('clusters created', ({ result }) => rate(result.created), perSecond, '>= 1.5x'),
    row('clusters deleted', ({ result }) => rate(result.deleted), perSecond, '>= 1.5x'),
    row('sync to Ready, p95', ({ result }) => percentile(result.created.result, 0.95), seconds),
    row(
      'server and PostgreSQL CPU per cluster',
      (all) => (all.quorate + all.postgres) / clusters,
      seconds,
      '<= 0.5x',
    ),
    row(
      'SQL statements per cluster',
      (all) => all.statements / clusters,
      (count) => count.toFixed(0),
    ),
    report('CPU per cluster', cpuShares(now, clusters), before && `was ${cpuShares(before, clusters)}`),
  ];
}
