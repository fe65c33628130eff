/** What CA rotations and restores have done to a cluster's credentials. Stored as `clusters.credentials`. */

export interface CredentialRecord {
  /** The first revision of the cluster's secrets that has a cross-certificate. */
  readonly crossSignedFrom?: number;
  readonly nodes?: NodeCredentialSync;
  /** What the latest rotation ended, and what it kept. */
  readonly rotationResult?: string;
}

/** Whether Kubernetes approves a kubelet's request to renew its own certificate. */
export type Renewals = 'allowed' | 'blocked';

/** The latest attempt to leave only the current bootstrap token, and to set the renewals. Times are ISO 8601. */
export interface NodeCredentialSync {
  readonly renewals: Renewals;
  /** When the etcd in which this was done was bootstrapped. A restore starts another. */
  readonly bootstrappedAt: string;
  /** When the attempts began to succeed, or to fail. */
  readonly since: string;
  readonly at: string;
  readonly failure?: string;
  /** In the latest rotation, old credentials could request certificates while the new CA signed. */
  readonly wasExposed?: true;
}
