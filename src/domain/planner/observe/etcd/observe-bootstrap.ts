/** The state of a cluster's first etcd member. */
import { hasOutageFor } from '../../../machines/machine-outages';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { whyKeepData } from './last-copy';
import { LOST_AFTER_MS } from './quorum-loss';

/** Whether the machine is configured, and its etcd waits to be bootstrapped or to join. */
export function awaitsBootstrap({ facts }: MachineView): boolean {
  return (
    facts?.contact === 'configured' && facts.etcd === undefined && facts.services?.['etcd'] !== undefined
  );
}

/**
 * Whether bootstrap produced no etcd: the chosen machine holds no data, no machine reports a member, and a machine has
 * found no etcd to join. The chosen one has long been unreachable, or has long answered without running etcd.
 */
export function isBootstrapAbandoned(snapshot: ClusterSnapshot): boolean {
  const { cluster, machines, now } = snapshot;
  const pinned = machines.find(({ id }) => id === cluster.bootstrapMachineId);
  return (
    pinned !== undefined &&
    (hasOutageFor(pinned, 'silence', LOST_AFTER_MS, now) || hasNotStartedEtcd(snapshot, pinned)) &&
    whyKeepData(snapshot, pinned) === undefined &&
    machines.every(({ facts }) => facts?.etcd === undefined) &&
    machines.some(awaitsBootstrap)
  );
}

const hasNotStartedEtcd = ({ cluster, now }: ClusterSnapshot, machine: MachineView): boolean =>
  awaitsBootstrap(machine) &&
  machine.facts?.services?.['etcd']?.state !== 'Running' &&
  now.getTime() - (cluster.bootstrapSentAt ?? now).getTime() >= LOST_AFTER_MS;
