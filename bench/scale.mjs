// Creates, idles, upgrades and deletes 1,000 three-machine clusters in 20 tenants, on one process per role, two workers,
// PostgreSQL and Redis, with monitoring and backups on. A worker is killed during the create and during the upgrade.
// The baseline is the same run with 100 clusters, and comes first. The benchmark fails if a machine is duplicated,
// replaced or left over, or if a cluster is deleted without a final backup.
//   BENCH_SCALE_CLUSTERS  another number of clusters, for a host that cannot simulate 1,000
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuShares, ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import {
  create,
  createTenants,
  destroy,
  MACHINES_PER_CLUSTER,
  measured,
  spread,
  upgrade,
} from './fleet/workload.mjs';
import { progress, report } from './measure.mjs';

const SITES = 4;

/**
 * Any backup that began after the request to delete a cluster is final, also a scheduled one. The cluster's row is gone,
 * but its usage ended at that request.
 */
const FINAL_BACKUPS = `
  SELECT count(DISTINCT cluster_id)::int AS backups FROM etcd_backups b
  WHERE taken_at >= (SELECT max(ended_at) FROM usage_periods u WHERE u.cluster_id = b.cluster_id)`;

/** Kills workers between the phases, because recovering an interrupted step takes minutes. */
export const SMOKE = { sizes: [2], tenants: 2, idleMs: 1_000, killShare: Infinity };

/** Runs `work`, and kills a worker once `after` clusters have taken the step, or else at the end. */
async function withCrash(stack, { worker, step, after }, work) {
  let isDone = false;
  const crash = async () => {
    const taken = 'SELECT count(DISTINCT cluster_id)::int AS clusters FROM step_journal WHERE type = $1';
    while (!isDone && (await stack.query(taken, [step]))[0].clusters < after) await sleep(1_000);
    progress(`killing ${worker}`);
    await stack.processes.crash(worker);
  };
  const crashed = crash();
  await work().finally(() => {
    isDone = true;
    return crashed;
  });
}

/** @returns {Promise<string[]>} the machines' IDs, on which the provider and the database agree */
async function checkMachines(stack, clusters) {
  const existing = (await stack.machines()).map(({ machineId }) => machineId).sort();
  assert.equal(
    existing.length,
    clusters * MACHINES_PER_CLUSTER,
    `${clusters} clusters have ${existing.length} machines`,
  );
  for (const query of [
    'SELECT id FROM machines WHERE request_id IS NOT NULL',
    'SELECT machine_id AS id FROM machine_requests',
  ]) {
    const stored = (await stack.query(query)).map(({ id }) => id).sort();
    assert.deepEqual(
      stored,
      existing,
      `"${query}" has ${stored.length} rows that are not the provider's ${existing.length} machines`,
    );
  }
  assert.deepEqual(await stack.query('SELECT hostname FROM remediations'), [], 'machines were replaced');
  return existing;
}

const countSamples = async (stack) =>
  (await stack.query('SELECT count(*)::int AS samples FROM cluster_samples WHERE NOT hourly'))[0].samples;

async function lifecycle(stack, count, { tenants, idleMs, killShare }) {
  const clusters = spread('scale', count, await createTenants(stack, tenants));
  const phases = {};
  const phase = async (name, work) => {
    phases[name] = await measured(stack, work);
    progress(`${name} took ${seconds(phases[name].elapsed)}; per cluster: ${cpuShares(phases[name], count)}`);
  };

  await phase('create', () =>
    withCrash(stack, { worker: 'worker-1', step: 'ApplyConfig', after: count * killShare }, () =>
      create(stack, clusters),
    ),
  );
  const machines = await checkMachines(stack, count);
  const samplesBefore = await countSamples(stack);
  await phase('idle', () => sleep(idleMs));
  const samples = (await countSamples(stack)) - samplesBefore;
  const memory = stack.memory();
  progress(`${samples} metrics samples; Quorate uses ${memory.quorate.toFixed(0)} MB`);
  await phase('upgrade', () =>
    withCrash(stack, { worker: 'worker-2', step: 'UpgradeTalos', after: count * killShare }, () =>
      upgrade(stack, clusters),
    ),
  );
  assert.deepEqual(await checkMachines(stack, count), machines, 'the upgrade changed the set of machines');
  await phase('delete', () => destroy(stack, clusters));
  await checkMachines(stack, 0);
  const [{ backups }] = await stack.query(FINAL_BACKUPS);
  assert.equal(backups, count, `only ${backups} of ${count} clusters have a final backup`);
  // An inventory that was listed just before a machine was destroyed can record it again, until the next ones miss it.
  const [{ records }] = await stack.query('SELECT count(*)::int AS records FROM machines');
  return { count, phases, samples, records, memory };
}

const cpuPerCluster = ({ count, phases }, name) =>
  (phases[name].quorate + phases[name].postgres + phases[name].redis) / count;
const memoryPerCluster = ({ count, memory }) => (memory.quorate + memory.postgres) / count;

function reportsOf(result, baseline) {
  const { count, phases, samples, records, memory } = result;
  const versus = (read) =>
    result === baseline ? 'baseline' : `${ratio(read(result), read(baseline))}; target <= 1.2x`;
  return [
    ...Object.entries(phases).map(([name, used]) =>
      report(
        `${count} clusters, ${name} in ${seconds(used.elapsed)}, per cluster`,
        `${cpuShares(used, count)}, ${(used.statements / count).toFixed(0)} statements`,
        versus((one) => cpuPerCluster(one, name)),
      ),
    ),
    report(
      `${count} clusters, memory`,
      `Quorate ${memory.quorate.toFixed(0)} MB, PostgreSQL ${memory.postgres.toFixed(0)} MB, ${memoryPerCluster(result).toFixed(1)} MB per cluster`,
      versus(memoryPerCluster),
    ),
    report(`${count} clusters, metrics samples while idle`, String(samples)),
    report(`${count} clusters, machine records left`, String(records)),
  ];
}

/** @param {{ sizes?: number[], tenants?: number, idleMs?: number, killShare?: number }} options */
export async function run({
  sizes = [100, Number(process.env.BENCH_SCALE_CLUSTERS ?? 1000)],
  tenants = 20,
  idleMs = 300_000,
  killShare = 0.5,
} = {}) {
  const results = [];
  for (const count of sizes) {
    progress(`starting an installation for ${count} clusters`);
    results.push(
      await withStack({ wiring: 'production', sites: SITES }, (stack) =>
        lifecycle(stack, count, { tenants, idleMs, killShare }),
      ),
    );
  }
  return results.flatMap((result) => reportsOf(result, results[0]));
}
