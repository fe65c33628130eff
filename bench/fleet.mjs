// Creates and deletes three-machine clusters, all at once, on one server. The baseline is the last release.
// It runs at the same time, because the speed of a virtual host drifts by more than two releases differ.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuShares, perSecond, ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, destroy, measured, spread, untilBackedUp } from './fleet/workload.mjs';
import { percentile, progress, report } from './measure.mjs';

export const SMOKE = { clusters: 2, baseline: false, idleSeconds: 1 };

/** The releases differ in their default, whose cost `backup-interval` measures. */
const BACKUP_INTERVAL = '1h';

/** Builds the last release, and returns its directory. */
function baselineRelease() {
  const script = path.join(import.meta.dirname, '../tools/previous-release.mjs');
  return execFileSync(process.execPath, [script], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();
}

/** Takes all installations through each phase at the same time. @returns what each one used, apart from its idling */
async function lifecycle(stacks, { clusters: count, idleSeconds }) {
  const inAll = (work) => Promise.all(stacks.map((stack, index) => work(stack, index)));
  const fleets = await inAll(async (stack) =>
    spread('fleet', count, await createTenants(stack, 1), BACKUP_INTERVAL),
  );
  const built = await inAll((stack, index) =>
    measured(stack, async () => {
      const created = await measured(stack, () => create(stack, fleets[index]));
      await untilBackedUp(stack, count);
      return created;
    }),
  );
  progress(`idling for ${idleSeconds} s`);
  const idle = await inAll((stack) => measured(stack, () => sleep(idleSeconds * 1000)));
  const deleted = await inAll((stack, index) => measured(stack, () => destroy(stack, fleets[index])));
  return built.map(({ result: created, ...counters }, index) => ({
    ...Object.fromEntries(
      Object.entries(counters).map(([name, used]) => [name, used + deleted[index][name]]),
    ),
    result: { created, idle: idle[index], deleted: deleted[index] },
  }));
}

/** @param {{ clusters?: number, baseline?: boolean, idleSeconds?: number }} options */
export async function run({ clusters = 100, baseline = true, idleSeconds = 120 } = {}) {
  const size = { clusters, idleSeconds };
  const root = baseline ? baselineRelease() : undefined;
  const [now, before] = await withStack({}, (ours) =>
    baseline ? withStack({ root }, (theirs) => lifecycle([ours, theirs], size)) : lifecycle([ours], size),
  );
  const row = (what, read, format, target) => {
    const remarks = [
      before && `${ratio(read(now), read(before))} of ${format(read(before))}`,
      target && `target ${target}`,
    ];
    return report(what, format(read(now)), remarks.filter(Boolean).join('; '));
  };
  const rate = ({ elapsed }) => (1000 * clusters) / elapsed;
  return [
    row('clusters created', ({ result }) => rate(result.created), perSecond),
    row('clusters deleted', ({ result }) => rate(result.deleted), perSecond),
    row('sync to Ready, p95', ({ result }) => percentile(result.created.result, 0.95), seconds),
    row(
      'server and PostgreSQL CPU per cluster',
      (all) => (all.quorate + all.postgres) / clusters,
      seconds,
      '<= 1.0x',
    ),
    row(
      'idle server and PostgreSQL CPU, share of one core',
      ({ result: { idle } }) => (idle.quorate + idle.postgres) / idle.elapsed,
      (share) => `${(100 * share).toFixed(1)}%`,
      '<= 1.0x',
    ),
    row(
      'SQL statements per cluster',
      (all) => all.statements / clusters,
      (count) => count.toFixed(0),
    ),
    report('CPU per cluster', cpuShares(now, clusters), before && `was ${cpuShares(before, clusters)}`),
  ];
}
