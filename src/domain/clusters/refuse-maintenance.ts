/** Refuses requests that a cluster's deletion, its pause or its running maintenance rules out. */
import type { Refusal } from '../shared/refusal';

interface Cluster {
  readonly name: string;
  readonly deleteRequestedAt: Date | null;
  readonly pause: object | null;
}

export function refuseWhileDeleting({
  name,
  deleteRequestedAt,
}: Omit<Cluster, 'pause'>): Refusal | undefined {
  return deleteRequestedAt === null
    ? undefined
    : { code: 'CLUSTER_DELETING', reason: `cluster ${name} is being deleted` };
}

export function refuseWhilePaused({ name, pause }: Cluster): Refusal | undefined {
  return pause === null ? undefined : { code: 'CLUSTER_PAUSED', reason: `cluster ${name} is paused` };
}

/** The checks of a requested repair or defragmentation that need no probe. The planner makes the others. */
export function refuseMaintenance(
  cluster: Cluster,
  running: { readonly kind: string } | undefined,
): Refusal | undefined {
  const { name } = cluster;
  if (running !== undefined) {
    const what = running.kind === 'repair' ? 'repair' : 'defragmentation';
    return { code: 'ACTION_PENDING', reason: `a ${what} of cluster ${name} has not finished` };
  }
  return refuseWhileDeleting(cluster) ?? refuseWhilePaused(cluster);
}
