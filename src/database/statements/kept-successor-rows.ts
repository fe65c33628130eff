/** Takes the failed machines that stay for a protection or for their volumes out of a cluster's rows, so that no rule waits for them. */
import { isOutOfCluster, mayBeKept } from '../../domain/planner/observe/etcd/kept-successors';
import type { ClusterRows, MachineRow } from '../../reconcile/cluster/cluster-rows';
import { isProtectedBy } from './request-rows';
import { isMemberLeftToPerson } from '../../domain/planner/observe/supply/repaired-volumes';
import type { MachineRequestView } from '../../domain/planner/model/cluster-snapshot';

export function withoutKeptSuccessors(rows: ClusterRows): ClusterRows {
  const { cluster, machines, requests, marks } = rows;
  const requestOf = (machine: MachineRow): MachineRequestView | undefined =>
    requests.find(({ id }) => id === machine.requestId);
  const hasVolumes = (machine: MachineRow): boolean => {
    const drainSkipAsked = marks.find((m) => m.machineId === machine.requestId && m.kind === 'skip-drain');
    return isMemberLeftToPerson({ ...machine, drainSkipAsked }, requestOf(machine));
  };
  const isProtected = (machine: MachineRow): boolean =>
    isProtectedBy(marks, machine.requestId) && mayBeKept(machine, requestOf(machine));
  const isKept = (machine: MachineRow): boolean =>
    isOutOfCluster(machine) && (isProtected(machine) || hasVolumes(machine));
  const kept = cluster.deleteRequestedAt === undefined ? machines.filter(isKept) : [];
  if (kept.length === 0) {
    return rows;
  }
  return {
    ...rows,
    machines: machines.filter((machine) => !kept.includes(machine)),
    requests: requests.filter(({ id }) => !kept.some(({ requestId }) => requestId === id)),
    setAside: kept.map((machine) => ({
      requestId: machine.requestId ?? '',
      hostname: machine.hostname,
      since: machine.removal?.leftAt ?? machine.firstSeenAt,
      ...(!isProtected(machine) && { hasVolumes: true }),
    })),
  };
}
