/**
 * Scenarios that once failed. They run before the random ones. Write each one out: the scenario that a seed draws
 * changes with every new kind of fault.
 */
import { DEPARTURE_SCENARIOS } from './departures/departure-scenarios';
import { KEY_SCENARIOS } from './key-scenarios';
import { PLACEMENT_SCENARIOS } from './placement-scenarios';
import { SAFEGUARD_SCENARIOS } from './safeguard-scenarios';
import type { NamedScenario } from './scenario';
import { INTERRUPTED_UPGRADE_SCENARIOS } from './upgrades/interruption-scenarios';
import { REPLACEMENT_SCENARIOS } from './replacements/replacement-scenarios';
import { NEVER_FIXED_SCENARIOS } from './outcomes/never-fixed-scenarios';
import { OUTCOME_SCENARIOS } from './outcomes/outcome-scenarios';
import { RECOVERY_REGRESSIONS } from './regressions/recovery-regressions';
import { ROLLOUT_REGRESSIONS } from './regressions/rollout-regressions';
import { REPAIR_REGRESSIONS } from './regressions/repair-regressions';
import { STAGED_ROLLOUT_SCENARIOS } from './rollouts/rollout-scenarios';
import { BROKEN_MEMBER_SCENARIOS } from './outcomes/broken-member-scenarios';
import { EXPIRY_SCENARIOS } from './expiry/expiry-scenarios';

export const REGRESSION_SCENARIOS: readonly NamedScenario[] = [
  ...[...ROLLOUT_REGRESSIONS, ...REPAIR_REGRESSIONS, ...RECOVERY_REGRESSIONS].flatMap(({ name, scenarios }) =>
    scenarios.map((scenario, index) => ({
      name: scenarios.length === 1 ? name : `${name} (${index + 1} of ${scenarios.length})`,
      scenario,
    })),
  ),
  ...SAFEGUARD_SCENARIOS,
  ...INTERRUPTED_UPGRADE_SCENARIOS,
  ...PLACEMENT_SCENARIOS,
  ...DEPARTURE_SCENARIOS,
  ...KEY_SCENARIOS,
  ...EXPIRY_SCENARIOS,
  ...OUTCOME_SCENARIOS,
  ...NEVER_FIXED_SCENARIOS,
  ...BROKEN_MEMBER_SCENARIOS,
  ...REPLACEMENT_SCENARIOS,
  ...STAGED_ROLLOUT_SCENARIOS,
];
