/** Records the transitions of a worker's departure, and tells the tenant of those that change its course. */
import type { Transition } from '../../../domain/machines/departure';
import type { ClusterStep, StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { uncordonNode } from '../disruption/execute-drain';
import { normal, warning } from '../step-events';
import { findMachine } from '../step-target';
import type { StepTools } from '../step-tools';
import type { EventDraft } from '../../../domain/shared/event-draft';

export function recordDeparture(
  { store, now }: StepTools,
  step: ClusterStep,
  transition: Transition,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const event = eventOf(step, transition);
  const machine = findMachine(rows, transition.machineId);
  return (event ? store.withEvent(event) : store).recordDeparture(lease, rows, machine, transition, now());
}

function eventOf(
  { type, target, because }: ClusterStep,
  { to, keepsDataDisk }: Transition,
): EventDraft | undefined {
  if (type === 'WithdrawRemoval') {
    return normal('RemovalWithdrawn', `${target}: the worker stays, because ${because}`);
  }
  if (to.state === 'Stranded') {
    return warning('WorkerStranded', `${target}: ${because}`);
  }
  return (
    keepsDataDisk && normal('DataDiskKept', `${target}: its provider is asked to keep its disks for a day`)
  );
}

export async function returnToService(
  tools: StepTools,
  step: StepOf<'ReturnToService'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  await uncordonNode(tools, step, rows, lease);
  await recordDeparture(tools, step, step.afterwards, rows, lease);
}
