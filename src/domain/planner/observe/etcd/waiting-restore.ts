/** A person's restore in place may still be cancelled or fail until its wipe, so the cluster is repaired as usual. */
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { REBUILD_ACTOR } from './observe-restore';

interface RestoreState {
  readonly by: string;
  readonly begunAt?: Date | string;
  readonly superseded?: object;
}

/** Whether a person's restore in place has not begun its wipe. That of a new cluster begins when it is requested. */
export const isWaitingRestore = (restore: RestoreState | null | undefined): boolean =>
  restore !== undefined && restore !== null && restore.by !== REBUILD_ACTOR && restore.begunAt === undefined;

/** Whether a restore discards the cluster's etcd, whatever becomes of a person's request. */
export const isEtcdGivenUp = (restore: RestoreState | undefined): boolean =>
  restore !== undefined && (!isWaitingRestore(restore) || restore.superseded !== undefined);

/** The cluster as its repairs see it. */
export const withoutWaitingRestore = oncePer((snapshot: ClusterSnapshot): ClusterSnapshot => {
  const { cluster } = snapshot;
  return cluster.restore === undefined || isEtcdGivenUp(cluster.restore)
    ? snapshot
    : { ...snapshot, cluster: { ...cluster, restore: undefined } };
});
