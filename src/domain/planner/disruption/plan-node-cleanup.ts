/**
 * Deletes a removed machine's Node and discovery record, after it is wiped or destroyed and before its row is
 * deleted. A leftover discovery record expires within 30 minutes.
 */
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { findApiServer } from '../observe/find-api-server';

const LAST: readonly ClusterStep['type'][] = ['ForgetRequest', 'ReleaseMachine'];

/** Adds the deletion of a machine's Node before its record is deleted. Skipped if no API server is available. */
export function withNodeCleanup(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  end: Contribution,
): Contribution {
  const peer = findApiServer(snapshot, machine);
  const isLast = end.steps.some((s) => LAST.includes(s.type));
  if (!isLast || peer === undefined || machine.configAppliedAt === undefined) {
    return end;
  }
  const because = 'the removed machine still has a Node and a discovery record';
  const fields = { machineId: machine.id, viaMachineId: peer.id };
  return { ...end, steps: [step('RemoveTraces', machine.hostname, because, fields), ...end.steps] };
}
