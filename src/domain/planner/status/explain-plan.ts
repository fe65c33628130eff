/** Builds what `quorate cluster explain` shows. */
import { firstFew } from '../../shared/first-few';
import type { ClusterState } from '../model/cluster-plan';
import type { ClusterStep } from '../model/cluster-step';
import type { Explain } from '../model/plan';
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionType } from '../../shared/condition-names';
import { UPGRADES } from './condition-queries';

const UPDATES: readonly ConditionType[] = [...UPGRADES, 'ConfigUpToDate'];
/** The conditions that show progress in each cluster state. */
const UNDER_WAY: Partial<Record<ClusterState, readonly ConditionType[]>> = {
  Upgrading: UPGRADES,
  Updating: ['ConfigUpToDate'],
  Scaling: ['ControlPlaneSized'],
};

export function summaryOf(
  state: ClusterState,
  conditions: readonly ConditionDraft[],
  waiting: readonly { readonly on: string }[],
): string {
  if (state !== 'Ready') {
    const ready = conditions.find((c) => c.type === 'Ready')?.message ?? state;
    const underWay = conditions.find(
      ({ type, status }) => UNDER_WAY[state]?.includes(type) && status === 'False',
    );
    return underWay === undefined ? ready : `${underWay.message}; ${ready}`;
  }
  // List each name once: several planners may wait for the same machine.
  const names = [...new Set(waiting.map(({ on }) => on))];
  if (names.length > 0) {
    return `the control plane is ready; waiting for ${firstFew(names)}`;
  }
  const open = conditions.find(({ type, status }) => UPDATES.includes(type) && status === 'False');
  return open === undefined
    ? 'the control plane is ready; no changes are pending'
    : `the control plane is ready; ${open.message}`;
}

export function explain(
  summary: string,
  steps: readonly ClusterStep[],

  refused: Explain['refused'],
): Omit<Explain, 'waiting'> {
  return {
    summary,
    next: steps.map(({ type, target, because }) => ({ type, target, because })),

    refused,
  };
}
