import { createHash } from 'node:crypto';
import type { AffiliateUpdate, StoredAffiliate } from '../../domain/discovery/affiliate';

/** `cluster.id` is the protocol's only credential, so records are stored under its hash. */
export const clusterKeyOf = (discoveryId: string): string =>
  createHash('sha256').update(discoveryId).digest('hex');

export abstract class AffiliateRepository {
  /** Fails if the store is unavailable. */
  abstract ping(): Promise<void>;
  /** The revision of each cluster's secrets, by the cluster's ID. */
  abstract secretRevisions(): Promise<ReadonlyMap<string, number>>;
  /** Lists a cluster's affiliates, including expired ones that have not been deleted. */
  abstract list(clusterKey: string): Promise<readonly StoredAffiliate[]>;
  /**
   * Ignores the record of an abandoned machine. An error would also reach the peers that report its endpoints.
   * @throws DomainError `limited` if the cluster has too many affiliates.
   */
  abstract update(clusterKey: string, update: AffiliateUpdate): Promise<void>;
  abstract delete(clusterKey: string, id: string): Promise<void>;
  /** Deletes the expired records and endpoints of all other clusters than these. */
  abstract deleteExpired(keptClusterKeys: readonly string[]): Promise<void>;
}

/** Notifies subscribers of record changes made by any process. */
export interface AffiliateChanges {
  subscribe(clusterKey: string, listener: () => void): () => void;
}
