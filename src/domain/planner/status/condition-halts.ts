/** Finds the halts that have no stuck object, and show only as the reason of a condition. */
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import type { ConditionWait, WaitOf } from '../model/wait';
import { CONDITION_CAUSES } from './causes/condition-causes';

const CAUSES = Object.keys(CONDITION_CAUSES) as ConditionWait['cause'][];

export type Halt = Omit<StuckObject, 'kind' | 'since' | 'forceable'>;

export const waitsInConditions = (
  on: string,
  conditions: readonly ConditionDraft[],
): WaitOf<ConditionWait['cause']>[] =>
  CAUSES.flatMap((cause) => {
    const condition = conditions.find(({ reason }) => reason === cause);
    return condition === undefined ? [] : { on, cause, condition };
  });

/** Everything that a cluster has advice on. */
export const haltsAndWaits = (cluster: {
  readonly name: string;
  readonly stuck: readonly Halt[];
  readonly conditions: readonly ConditionDraft[];
}): Halt[] => [...cluster.stuck, ...haltsInConditions(cluster.name, cluster.conditions)];

export const haltsInConditions = (cluster: string, conditions: readonly ConditionDraft[]): Halt[] =>
  waitsInConditions(cluster, conditions).map((wait) => {
    const { cause } = wait;
    const { summary, tenantText, advise } = CONDITION_CAUSES[cause];
    return {
      name: cluster,
      cause,
      waitsFor: cause,
      message: tenantText(wait),
      operatorMessage: summary,
      ...advise(wait),
    };
  });
