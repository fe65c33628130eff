// One tenant creates clusters one at a time while another creates 200 at once. The baseline is the same tenant alone.
import { ratio, seconds } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, spread } from './fleet/workload.mjs';
import { median, progress, report } from './measure.mjs';

export const SMOKE = { burst: 2, samples: 1, wiring: 'embedded' };

/** @param {{ burst?: number, samples?: number, wiring?: 'embedded' | 'production' }} options */
export function run({ burst = 200, samples = 5, wiring = 'production' } = {}) {
  progress('starting the installation');
  return withStack({ wiring }, async (stack) => {
    const [quiet, busy] = await createTenants(stack, 2);
    const alone = [];
    for (const cluster of spread('alone', samples, [quiet])) alone.push(...(await create(stack, [cluster])));

    const during = [];
    let isBusy = true;
    const sample = async () => {
      while (isBusy)
        during.push(...(await create(stack, [{ name: `during-${during.length}`, tenant: quiet }])));
    };
    await Promise.all([
      create(stack, spread('burst', burst, [busy])).finally(() => (isBusy = false)),
      sample(),
    ]);
    const row = (what, ms) =>
      report(`during a burst of ${burst}, ${what}`, seconds(ms), `${ratio(ms, median(alone))}; target <= 3x`);
    return [
      report('sync to Ready alone, median', seconds(median(alone)), 'baseline'),
      row(`median of ${during.length}`, median(during)),
      row('slowest', Math.max(...during)),
    ];
  });
}
