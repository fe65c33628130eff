/** Predicates over a cluster's conditions. */
import { CONFIG_HALTS } from '../config/config-conditions';
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionType, ConditionReason } from '../../shared/condition-names';

export const isTrue = (conditions: readonly ConditionDraft[], type: ConditionType): boolean =>
  conditions.some((c) => c.type === type && c.status === 'True');

/** Condition reasons that halt an upgrade until a user retries it. */
export const HALTS: readonly ConditionReason[] = [
  'RolledBack',
  'UpgradeTimedOut',
  'ComponentTimedOut',
  'ComponentRefused',
];

export const hasHalted = (conditions: readonly ConditionDraft[]): boolean =>
  conditions.some(({ reason }) => HALTS.includes(reason));

/** Condition reasons that mean the remaining work needs a user action. */
const HELD: readonly ConditionReason[] = ['Aborted', 'Paused', 'Locked', ...CONFIG_HALTS];
export const isDone = (conditions: readonly ConditionDraft[], type: ConditionType): boolean =>
  conditions.some((c) => c.type === type && (c.status === 'True' || HELD.includes(c.reason)));

export const UPGRADES: readonly ConditionType[] = ['TalosUpToDate', 'KubernetesUpToDate'];
