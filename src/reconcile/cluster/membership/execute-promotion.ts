import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { ClusterRows } from '../cluster-rows';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

export async function promoteLearner(
  tools: StepTools,
  { viaMachineId, memberId }: StepOf<'PromoteLearner'>,
  rows: ClusterRows,
): Promise<void> {
  const leader = findMachine(rows, viaMachineId);
  await tools.etcd.promote(await targetOf(tools, rows, leader), leader.facts, memberId);
}
