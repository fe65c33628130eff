/** Plans a fleet upgrade that is given with the fields of its stored row. */
import type { FleetMember } from '../../src/domain/fleet-upgrades/fleet-member';
import {
  planFleetUpgrade,
  type FleetUpgradePlan,
  type FleetUpgradeView,
} from '../../src/domain/fleet-upgrades/plan-fleet-upgrade';
import { rolloutOf, type StoredRollout } from '../../src/domain/fleet-upgrades/rollout';
import { memberOf, type GivenCluster } from './a-report';

export type GivenMember = Omit<FleetMember, 'cluster'> & { readonly cluster?: GivenCluster };

export interface GivenRollout extends Omit<FleetUpgradeView, 'rollout' | 'members'>, Partial<StoredRollout> {
  readonly members: readonly GivenMember[];
}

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

export function planRollout(given: GivenRollout, now: Date): FleetUpgradePlan {
  const members = given.members.map(({ cluster, ...member }) => ({
    ...member,
    ...(cluster && { cluster: memberOf(cluster, now, member.state !== 'Waiting') }),
  }));
  return planFleetUpgrade({ ...given, members, rollout: rolloutOf({ ...COLUMN_DEFAULTS, ...given }) }, now);
}
