/** Plans a fleet upgrade that is given with the fields of its stored row. */
import {
  planFleetUpgrade,
  type FleetUpgradePlan,
  type FleetUpgradeView,
} from '../../src/domain/fleet-upgrades/plan-fleet-upgrade';
import { rolloutOf, type StoredRollout } from '../../src/domain/fleet-upgrades/rollout';

export type GivenRollout = Omit<FleetUpgradeView, 'rollout'> & Partial<StoredRollout>;

const COLUMN_DEFAULTS: StoredRollout = {
  talosVersion: null,
  kubernetesVersion: null,
  automatic: false,
  overridesWindow: false,
  patchOnly: false,
  platformConfigId: null,
  drain: null,
  converts: false,
};

export const planRollout = (given: GivenRollout, now: Date): FleetUpgradePlan =>
  planFleetUpgrade({ ...given, rollout: rolloutOf({ ...COLUMN_DEFAULTS, ...given }) }, now);
