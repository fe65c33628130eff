// Measures idle three-machine clusters with the default backup interval of five minutes. The baseline has hourly backups,
// and runs at the same time.
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuShares, ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, measured, spread, untilBackedUp } from './fleet/workload.mjs';
import { progress, report } from './measure.mjs';

export const SMOKE = { clusters: 1, idleSeconds: 1 };

/** @type {(stack: object, count: number, backupInterval?: string) => Promise<void>} */
async function populate(stack, count, backupInterval) {
  await create(stack, spread('idle', count, await createTenants(stack, 1), backupInterval));
  await untilBackedUp(stack, count);
}

/** @returns {Promise<object>} what the stack used, with the number of new backups as its `result` */
function idle(stack, idleSeconds) {
  return measured(stack, async () => {
    const start = new Date();
    await sleep(idleSeconds * 1000);
    const taken = 'SELECT count(*)::int AS backups FROM etcd_backups WHERE taken_at >= $1';
    return (await stack.query(taken, [start]))[0].backups;
  });
}

/** @param {{ clusters?: number, idleSeconds?: number }} options */
export async function run({ clusters = 30, idleSeconds = 300 } = {}) {
  const [frequent, hourly] = await withStack({}, (first) =>
    withStack({}, async (second) => {
      await Promise.all([populate(first, clusters), populate(second, clusters, '1h')]);
      progress(`idling for ${idleSeconds} s`);
      return Promise.all([idle(first, idleSeconds), idle(second, idleSeconds)]);
    }),
  );
  const cpu = ({ quorate, postgres }) => (quorate + postgres) / clusters;
  const row = (what, used, remark) =>
    report(
      `CPU per cluster in ${idleSeconds} idle seconds, ${what}`,
      seconds(cpu(used)),
      `${remark}; ${used.result} backups; ${cpuShares(used, clusters)}`,
    );
  return [
    row('with hourly backups', hourly, 'baseline'),
    row('with the default interval', frequent, ratio(cpu(frequent), cpu(hourly))),
  ];
}
