// Creates, idles and deletes three-machine clusters, all at once, on one server with default settings.
// The baseline is the last release.
// It runs at the same time, because the speed of a virtual host drifts by more than two releases differ.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuShares, perSecond, ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, destroy, measured, spread, untilBackedUp } from './fleet/workload.mjs';
import { percentile, progress, report } from './measure.mjs';

export const SMOKE = { clusters: 2, baseline: false, idleSeconds: 1 };

/** Shares of the idle time. */
const SETTLING_SHARE = 0.1;
const EMPTY_SHARE = 0.2;

/** Builds the last release, and returns its directory. */
function baselineRelease() {
  const script = path.join(import.meta.dirname, '../tools/previous-release.mjs');
  return execFileSync(process.execPath, [script], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();
}

/** Takes all installations through each phase at the same time. @returns what each one used in each phase */
async function lifecycle(stacks, { clusters: count, idleSeconds }) {
  const inAll = (work) =>
    Promise.all(stacks.map((stack, index) => measured(stack, () => work(stack, index))));
  const rest = (share) => inAll(() => sleep(idleSeconds * share * 1000));
  const fleets = await Promise.all(
    stacks.map(async (stack) => spread('fleet', count, await createTenants(stack, 1))),
  );
  await rest(SETTLING_SHARE);
  const empty = await rest(EMPTY_SHARE);
  const created = await inAll(async (stack, index) => {
    const took = await create(stack, fleets[index]);
    await untilBackedUp(stack, count);
    return took;
  });
  await rest(SETTLING_SHARE);
  progress(`idling for ${idleSeconds} s`);
  const idle = await rest(1);
  const deleted = await inAll((stack, index) => destroy(stack, fleets[index]));
  return stacks.map((_, n) => ({ empty: empty[n], created: created[n], idle: idle[n], deleted: deleted[n] }));
}

/** @param {{ clusters?: number, baseline?: boolean, idleSeconds?: number }} options */
export async function run({ clusters = 50, baseline = true, idleSeconds = 300 } = {}) {
  const size = { clusters, idleSeconds };
  const root = baseline ? baselineRelease() : undefined;
  const [now, before] = await withStack({}, (ours) =>
    baseline ? withStack({ root }, (theirs) => lifecycle([ours, theirs], size)) : lifecycle([ours], size),
  );
  const row = (what, read, format, target) => {
    const remarks = [
      before && `${ratio(read(now), read(before))} of ${format(read(before))}`,
      target && `target <= ${target}x`,
    ];
    return report(what, format(read(now)), remarks.filter(Boolean).join('; '));
  };
  const cpuMs = ({ quorate, postgres }) => quorate + postgres;
  const percent = (share) => `${(100 * share).toFixed(1)}% of a core`;
  const rate = ({ elapsed }) => (1000 * clusters) / elapsed;
  return [
    row('CPU without a cluster', ({ empty }) => cpuMs(empty) / empty.elapsed, percent, 1.05),
    row('CPU to create a cluster', ({ created }) => cpuMs(created) / clusters, seconds, 1.05),
    row(`CPU with ${clusters} idle clusters`, ({ idle }) => cpuMs(idle) / idle.elapsed, percent, 1.05),
    row('CPU to delete a cluster', ({ deleted }) => cpuMs(deleted) / clusters, seconds, 1.05),
    row('clusters created', ({ created }) => rate(created), perSecond),
    row('clusters deleted', ({ deleted }) => rate(deleted), perSecond),
    row('sync to Ready, p95', ({ created }) => percentile(created.result, 0.95), seconds),
    row(
      'SQL statements to create and delete a cluster',
      ({ created, deleted }) => (created.statements + deleted.statements) / clusters,
      (count) => count.toFixed(0),
    ),
    report(
      'CPU to create a cluster, by process',
      cpuShares(now.created, clusters),
      before && `was ${cpuShares(before.created, clusters)}`,
    ),
  ];
}
