/**
 * Deletes a removed machine's Node and discovery record, after it is wiped or destroyed and before its row is
 * deleted. KubeSpan would route its address to it for up to 30 minutes, even if another machine has that address.
 */
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { STEP_RULES } from '../model/step-rules';
import { findApiServer } from '../observe/health/find-api-server';

/** Adds the deletion of a machine's traces before its row is deleted. Its Node is skipped if no API server is available. */
export function withNodeCleanup(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  end: Contribution,
): Contribution {
  const peer = findApiServer(snapshot, machine);
  const isLast = end.steps.some(({ type }) => STEP_RULES[type].effect === 'forgetsMachine');
  if (!isLast || machine.installation !== 'ConfigApplied') {
    return end;
  }
  const because = 'the removed machine still has a Node and a discovery record';
  const fields = { machineId: machine.id, ...(peer && { viaMachineId: peer.id }) };
  return { ...end, steps: [step('RemoveTraces', machine.hostname, because, fields), ...end.steps] };
}

export const NODE_RETRY_MS = 60_000;

/** Repeats the changes of Nodes that the Kubernetes API refused, until they succeed. */
export function planNodeCleanup(snapshot: ClusterSnapshot): Contribution {
  const tasks = Object.entries(snapshot.cluster.nodeCleanup ?? {});
  const peer = tasks.length === 0 ? undefined : findApiServer(snapshot);
  const due = tasks.filter(
    ([, { triedAt }]) => snapshot.now.getTime() - Date.parse(triedAt) >= NODE_RETRY_MS,
  );
  return {
    steps:
      peer === undefined
        ? []
        : due.map(([node]) =>
            step('CleanUpNode', node, 'an earlier attempt failed', { viaMachineId: peer.id }),
          ),
    waiting: tasks.map(([node, { action, failure }]) => ({
      on: `Node ${node}`,
      cause: 'NodeCleanup',
      action,
      error: failure,
    })),
  };
}
