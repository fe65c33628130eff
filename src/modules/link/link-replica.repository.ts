import type { LinkReplica } from '../../domain/link/link-lease';

export type ReplicaIdentity = Pick<LinkReplica, 'id' | 'address'>;

export abstract class LinkReplicaRepository {
  /** Records that the replica runs, which renews its lease if it holds it. Returns all replicas. */
  abstract heartbeat(self: ReplicaIdentity): Promise<readonly LinkReplica[]>;
  /** Gives the lease to the replica if it is free, or if `holder` has sent no heartbeat since it was read. */
  abstract takeOver(id: string, holder: LinkReplica | undefined): Promise<boolean>;
  abstract remove(id: string): Promise<void>;
  /** Counts the replicas with a recent heartbeat. */
  abstract countRunning(): Promise<{ readonly active: number; readonly standby: number }>;
}
