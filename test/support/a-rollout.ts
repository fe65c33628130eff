/** Plans a fleet upgrade that is given with the fields of its stored row. */
import {
  planFleetUpgrade,
  type FleetUpgradePlan,
  type FleetUpgradeView,
} from '../../src/domain/fleet-upgrades/plan-fleet-upgrade';

export type GivenRollout = FleetUpgradeView;

export const planRollout = (given: GivenRollout, now: Date): FleetUpgradePlan => planFleetUpgrade(given, now);
