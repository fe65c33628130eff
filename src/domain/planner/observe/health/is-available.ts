/** A cluster is available when etcd has quorum and an API server answers. */
import { hasOutage } from '../../../machines/machine-outages';
import { isQuorate } from '../../../quorum/etcd-membership';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { hasConfig } from './machine-health';
import { observeMembership } from '../etcd/observe-membership';

export function isAvailable(snapshot: ClusterSnapshot): boolean {
  const membership = observeMembership(snapshot);
  const set = controlPlaneSet(snapshot);
  return (
    membership.known &&
    isQuorate(membership.members) &&
    snapshot.machines.some((m) => m.setId === set?.id && !m.gone && m.facts?.kubernetesReady === true)
  );
}

/** Whether the Kubernetes API may still serve: on some control-plane machine, it is not confirmed to be down. */
export const mayServe = ({ machines }: ClusterSnapshot): boolean =>
  machines.some((m) => m.role === 'control-plane' && !m.gone && hasConfig(m) && !hasOutage(m, 'kubernetes'));

/** An API server is ready only while its etcd member has a quorum, even if Quorate cannot reach the other voters. */
export const provesQuorum = ({ gone, facts }: MachineView): boolean =>
  !gone && facts?.kubernetesReady === true && facts.etcd?.leaderId !== undefined;
