/**
 * Finds the control-plane machines that are out of etcd because they cannot reach discovery. On a managed control plane,
 * a new machine finds the members only through it, and a rebooted one gets its KubeSpan peers from it.
 */
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';

export const WAITS_FOR_DISCOVERY = 'DiscoveryUnreachable';
export const NO_DISCOVERY =
  'the machine needs the discovery service to find the other etcd members, and cannot reach it; it is not rebooted or replaced meanwhile';

/** Whether etcd runs on other machines, which this one has to find. */
export const dependsOnDiscovery = ({ cluster, machines }: ClusterSnapshot, machine: MachineView): boolean =>
  cluster.managed &&
  machine.role === 'control-plane' &&
  machines.some((other) => other.id !== machine.id && !other.gone && runsEtcd(other));

/** A member without quorum may not report its status in time. */
const runsEtcd = ({ facts }: MachineView): boolean =>
  facts?.etcd !== undefined || facts?.services?.['etcd']?.state === 'Running';

export const lacksDiscovery = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.facts?.seesOnlyItself === true && dependsOnDiscovery(snapshot, machine);
