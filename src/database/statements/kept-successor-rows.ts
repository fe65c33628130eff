/** Takes the failed new machines that a protection keeps out of a cluster's rows, so that no rule waits for them. */
import { isOutOfCluster, mayBeKept } from '../../domain/planner/observe/etcd/kept-successors';
import type { ClusterRows, MachineRow } from '../../reconcile/cluster/cluster-rows';
import { isProtectedBy } from './request-rows';

export function withoutKeptSuccessors(rows: ClusterRows): ClusterRows {
  const { cluster, machines, requests, marks } = rows;
  const isKept = (machine: MachineRow): boolean =>
    isOutOfCluster(machine) &&
    isProtectedBy(marks, machine.requestId) &&
    mayBeKept(
      machine,
      requests.find(({ id }) => id === machine.requestId),
    );
  const kept = cluster.deleteRequestedAt === undefined ? machines.filter(isKept) : [];
  if (kept.length === 0) {
    return rows;
  }
  return {
    ...rows,
    machines: machines.filter((machine) => !kept.includes(machine)),
    requests: requests.filter(({ id }) => !kept.some(({ requestId }) => requestId === id)),
    setAside: kept.map(({ requestId = '', hostname, removal, firstSeenAt }) => ({
      requestId,
      hostname,
      since: removal?.leftAt ?? firstSeenAt,
    })),
  };
}
