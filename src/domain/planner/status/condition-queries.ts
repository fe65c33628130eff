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

/** Condition reasons of an upgrade that is over, and has not finished. */
export const STOPS: readonly ConditionReason[] = [...HALTS, 'Aborted', 'Withdrawn'];

/** Those that only a Talos upgrade has. Another condition repeats them while its work waits for that upgrade. */
export const TALOS_STOPS: readonly ConditionReason[] = ['RolledBack', 'UpgradeTimedOut', 'Withdrawn'];

/** Condition reasons of the platform's work that waits for the window or a disruption budget. */
export const DEFERRALS: readonly ConditionReason[] = ['OutsideWindow', 'DisruptionBudget'];

/** Condition reasons that mean the remaining work needs a user action, or is deferred. */
const HELD: readonly ConditionReason[] = [...STOPS, 'Paused', 'Locked', ...DEFERRALS, ...CONFIG_HALTS];
export const isDone = (conditions: readonly ConditionDraft[], type: ConditionType): boolean =>
  conditions.some((c) => c.type === type && (c.status === 'True' || HELD.includes(c.reason)));

export const hasStopped = (conditions: readonly ConditionDraft[], type: ConditionType): boolean =>
  conditions.some((c) => c.type === type && STOPS.includes(c.reason));

export const UPGRADES: readonly ConditionType[] = ['TalosUpToDate', 'KubernetesUpToDate'];

const isAhead = (conditions: readonly ConditionDraft[], type: ConditionType): boolean =>
  conditions.some((c) => c.type === type && c.reason === 'VersionAhead');

/** Whether no requested upgrade or config change is left. A paused one is, and so is a config that a stop holds. */
export const isSettled = (conditions: readonly ConditionDraft[]): boolean =>
  !conditions.some(({ reason }) => reason === 'Paused' || reason === 'Outdated') &&
  !hasStopped(conditions, 'ConfigUpToDate') &&
  [...UPGRADES, 'ConfigUpToDate' as const].every(
    (type) => isDone(conditions, type) || isAhead(conditions, type),
  );
