/** `quorate fleet convert`. */
import { printOne } from '../../output/print-result';
import type { Session } from '../session';
import { printForeseen } from '../templates/run-change';
import { warn } from '../templates/template-views';
import { tenantsOf, termsOf, type RolloutFlags } from './rollout-flags';
import { rolloutShape } from './rollout-shape';

export async function convert(
  session: Session,
  flags: RolloutFlags & { readonly only?: string },
): Promise<void> {
  const body = { ...tenantsOf(flags.only), ...termsOf(flags) };
  if (flags.dryRun === true) {
    const preview = await session.api.dryRun('/fleet/conversions', { body });
    warn(session.terminal, preview.warnings ?? []);
    return printForeseen(session, preview);
  }
  await printOne(session, await session.api.post('/fleet/conversions', { body }), rolloutShape(session.now));
}
