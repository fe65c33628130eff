/** The flags that every staged rollout takes. */
import { parseDuration, TYPED_UNITS } from '../../../domain/shared/parse-duration';
import type { FleetUpgrade } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { countFlag, namesFlag, secondsFlag } from '../session';
import type { DryRunFlags } from '../templates/run-change';

export interface RolloutFlags extends DryRunFlags {
  readonly stages: string;
  readonly soak: string;
  readonly atOnce: string;
  readonly stopAfter: string;
  readonly overrideWindows?: boolean;
  readonly reason: string;
}

interface RolloutTerms extends Pick<
  FleetUpgrade,
  'stages' | 'soakSeconds' | 'atOnce' | 'stopAfter' | 'reason'
> {
  readonly overridesWindow?: boolean;
}

export const termsOf = ({
  stages,
  soak,
  atOnce,
  stopAfter,
  reason,
  overrideWindows,
}: RolloutFlags): RolloutTerms => ({
  stages: namesFlag(stages),
  soakSeconds: parseDuration(soak, TYPED_UNITS) === 0 ? 0 : secondsFlag('--soak', soak, '30d'),
  atOnce: countFlag('--at-once', atOnce, 1),
  stopAfter: countFlag('--stop-after', stopAfter, 1),
  reason,
  ...(overrideWindows === true && { overridesWindow: true }),
});

export function tenantsOf(only: string | undefined): { readonly tenants?: string[] } {
  if (only === undefined) {
    return {};
  }
  // Refuse an empty tenant list, as from an unset shell variable: the server would read it as all tenants.
  if (namesFlag(only).length === 0) {
    throw usageError('--only requires at least one tenant', 'omit it to include the clusters of all tenants');
  }
  return { tenants: namesFlag(only) };
}
