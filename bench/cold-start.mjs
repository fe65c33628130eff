// Creates clusters right after a start, so that RSA service-account keys are generated while they wait.
// The baseline has its keys ready, as the other fleet benchmarks do.
import { cpuShares, perSecond, ratio } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, measured, spread } from './fleet/workload.mjs';
import { progress, report } from './measure.mjs';

export const SMOKE = { clusters: 1 };

function createAll(count, coldKeys) {
  progress(`starting ${coldKeys ? 'without' : 'with'} pregenerated keys`);
  return withStack({ coldKeys }, async (stack) => {
    const clusters = spread('cold', count, await createTenants(stack, 1));
    return measured(stack, () => create(stack, clusters));
  });
}

/** @param {{ clusters?: number }} options */
export async function run({ clusters = 30 } = {}) {
  const warm = await createAll(clusters, false);
  const cold = await createAll(clusters, true);
  const rate = ({ elapsed }) => (1000 * clusters) / elapsed;
  return [
    report(
      'clusters created with keys ready',
      perSecond(rate(warm)),
      `baseline; ${cpuShares(warm, clusters)}`,
    ),
    report(
      'clusters created after a cold start',
      perSecond(rate(cold)),
      `${ratio(rate(cold), rate(warm))}; ${cpuShares(cold, clusters)}`,
    ),
  ];
}
