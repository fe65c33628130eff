import type { Hold } from '../../shared/hold';

export interface RestoreView extends Hold {
  readonly backupId: string;
  readonly clusterId: string;
  /** When the backup being restored was taken. Later writes to etcd are lost. */
  readonly takenAt: Date;
  /** When the restore began. Machine state from before then is ignored. */
  readonly begunAt?: Date;
  /** Hostnames of the control-plane machines from before the restore, whose Nodes are still in the backup. */
  readonly formerNodes: readonly string[];
  /** In an automatic rebuild, the request ID of the lost machine, which must be destroyed before the restore begins. */
  readonly replaces?: string;
  /** The automatic rebuild that this manual restore replaced. It resumes if the manual restore is refused. */
  readonly superseded?: object;
  /** The restore comes from a platform backup, so it may have run already. */
  readonly mayHaveEnded?: true;
  /** A platform operator requested it, so it is withdrawn if the cluster recovers before the wipe. */
  readonly onlyIfDown?: true;
  /** The restore creates a cluster and is no export, so the cluster may have its source's signing key. */
  readonly sharesSigningKey?: true;
}
