import type { MemberCluster } from '../fleet-upgrades/fleet-member';
import { CONFIG_HALTS } from '../planner/config/config-conditions';
import type { Condition } from '../shared/condition';
import { conditionForOperators } from './conditions';

/** Operators read Talos's error only if a rollout's config has failed, on managed machines and without a tenant's change. */
export function memberConditionsForOperators({
  conditions,
  failedOn,
  hasChanged,
}: Pick<MemberCluster, 'conditions' | 'failedOn' | 'hasChanged'>): Condition[] {
  const isPlatformConfig = hasChanged !== true && (failedOn ?? []).every((kind) => kind === 'managed');
  return conditions.map((condition) =>
    isPlatformConfig && CONFIG_HALTS.includes(condition.reason)
      ? condition
      : conditionForOperators(condition),
  );
}
