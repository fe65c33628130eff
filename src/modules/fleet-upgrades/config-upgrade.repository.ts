import type { ConfigUpgradePlan, ConfigUpgradeView } from '../../domain/fleet/plan-config-upgrade';
import type { FleetUpgradeTerms } from '../../domain/fleet/plan-fleet-upgrade';

/** The fleet upgrades that roll out platform configs. */
export abstract class ConfigUpgradeRepository {
  abstract observe(): Promise<ConfigUpgradeView>;
  /** @param terms those of a new fleet upgrade, if the plan needs one. */
  abstract record(
    view: ConfigUpgradeView,
    plan: ConfigUpgradePlan,
    terms: FleetUpgradeTerms,
    now: Date,
  ): Promise<void>;
}
