// Sends 20 syncs at once in one tenant, against one sync in each of 20 tenants. Only the API runs, so nothing is created.
import { ratio } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { createTenants, spread, timeSync } from './fleet/workload.mjs';
import { median, percentile, report } from './measure.mjs';

const AT_ONCE = 20;

export const SMOKE = { rounds: 1 };

export function run({ rounds = 9 } = {}) {
  return withStack({ wiring: 'api' }, async (stack) => {
    const [shared, ...others] = await createTenants(stack, AT_ONCE + 1);
    const p95 = async (prefix, tenants) =>
      percentile(
        await Promise.all(spread(prefix, AT_ONCE, tenants).map((one) => timeSync(stack, one))),
        0.95,
      );
    const samples = [];
    // The first round warms up.
    for (let round = 0; round <= rounds; round += 1) {
      samples.push([await p95(`one-${round}`, [shared]), await p95(`each-${round}`, others)]);
    }
    const [ours, baseline] = [0, 1].map((side) => median(samples.slice(1).map((sample) => sample[side])));
    const remark = `baseline ${Math.round(baseline)} ms in ${AT_ONCE} tenants; target <= 1.5x`;
    return [
      report(
        `${AT_ONCE} syncs in one tenant, p95`,
        `${Math.round(ours)} ms, ${ratio(ours, baseline)}`,
        remark,
      ),
    ];
  });
}
