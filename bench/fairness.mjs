// Ten tenants create 400 clusters at once, beside an eleventh that has running clusters, creates one and loses a member.
// The baselines are that tenant alone, and a burst of 40 in an installation of its own.
//   BENCH_BURST_CLUSTERS  another size of the large burst
import { setTimeout as sleep } from 'node:timers/promises';
import { ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, measured, spread, untilBackedUp } from './fleet/workload.mjs';
import { median, progress, report } from './measure.mjs';

export const SMOKE = { bursts: [2, 2], running: 1, wirings: ['embedded'], losesMember: false };

const SITES = 4;
const WATCH_MS = 2_000;
const REPLACEMENT_LIMIT_MS = 30 * 60_000;
/** The quiet tenant acts once the burst is under way. */
const HEAD_START_MS_PER_CLUSTER = 100;

const TROUBLED = `
  SELECT name FROM clusters WHERE name = ANY($1) AND (state <> 'Ready' OR verdict ->> 'status' <> 'available'
    OR verdict_is_stale(id) OR NOT conditions @> '[{"type": "BackedUp", "reason": "Fresh"}]')`;

/** @returns {Promise<number>} milliseconds until another machine has taken the place of a destroyed one */
async function replaceMember(stack, { name }) {
  const [{ machineId, id }] = await stack.query(
    'SELECT m.id AS "machineId", c.id FROM machines m JOIN clusters c ON c.id = cluster_id WHERE c.name = $1',
    [name],
  );
  const start = Date.now();
  await stack.loseMachine(machineId);
  const replaced = 'SELECT FROM remediations WHERE cluster_id = $1 AND ended_at IS NOT NULL';
  while ((await stack.query(replaced, [id])).length === 0) {
    if (Date.now() - start > REPLACEMENT_LIMIT_MS) throw new Error(`the member of ${name} was not replaced`);
    await sleep(WATCH_MS);
  }
  return Date.now() - start;
}

/** @returns {Promise<Set<string>>} the clusters that raised an alarm or missed a backup before `work` ended */
async function watch(stack, clusters, work) {
  const troubled = new Set();
  const names = clusters.map(({ name }) => name);
  const end = work.then(() => true);
  while (!(await Promise.race([end, sleep(WATCH_MS, false)]))) {
    for (const { name } of await stack.query(TROUBLED, [names])) troubled.add(name);
  }
  return troubled;
}

/** The quiet tenant acts during the burst if `isDuring`, and otherwise before it. */
async function burst(stack, count, { running, losesMember }, isDuring) {
  const [quiet, ...busy] = await createTenants(stack, 11);
  const [victim, ...others] = spread('running', running + 1, [quiet]);
  await create(stack, [victim, ...others]);
  await untilBackedUp(stack, running + 1);
  const act = async () => {
    const created = [];
    for (const cluster of spread('new', 3, [quiet])) created.push(...(await create(stack, [cluster])));
    return { createdMs: median(created), replacedMs: losesMember ? await replaceMember(stack, victim) : 0 };
  };
  const acted = isDuring ? sleep(count * HEAD_START_MS_PER_CLUSTER).then(act) : await act();
  const used = measured(stack, () => create(stack, spread('burst', count, busy)));
  const troubled = await watch(stack, others, Promise.all([used, acted]));
  const { quorate, postgres, redis, elapsed } = await used;
  return { ...(await acted), troubled, elapsed, cpuMs: (quorate + postgres + redis) / count };
}

export async function run({
  bursts = [40, Number(process.env.BENCH_BURST_CLUSTERS ?? 400)],
  running = 10,
  wirings = ['embedded', 'production'],
  losesMember = true,
} = {}) {
  const reports = [];
  for (const wiring of wirings) {
    const place = wiring === 'embedded' ? 'one server' : 'two workers on Redis';
    const measure = (count, isDuring) => {
      progress(`a burst of ${count} with ${place}`);
      return withStack({ wiring, sites: SITES }, (stack) =>
        burst(stack, count, { running, losesMember }, isDuring),
      );
    };
    const small = await measure(bursts[0], false);
    const large = await measure(bursts[1], true);
    const row = (what, key, target) =>
      report(
        `${place}, ${what}`,
        seconds(large[key]),
        `${ratio(large[key], small[key])} of ${seconds(small[key])}; target <= ${target}x`,
      );
    reports.push(
      report(`${place}, a burst of ${bursts[1]}`, seconds(large.elapsed)),
      row('CPU per cluster', 'cpuMs', 1.2),
      row("the quiet tenant's new cluster", 'createdMs', 4),
      ...(losesMember ? [row('its lost member', 'replacedMs', 1.5)] : []),
      report(
        `${place}, its clusters with an alarm or a late backup`,
        `${large.troubled.size} of ${running}`,
        'target 0',
      ),
    );
  }
  return reports;
}
