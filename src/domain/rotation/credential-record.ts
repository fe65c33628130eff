/** What CA rotations and restores have done to a cluster's credentials. Stored as `clusters.credentials`. */
import type { Attempt } from './attempts';

/** The ConfigMap in kube-system in which API servers publish their client CAs. */
export const EXTENSION_CONFIG_MAP = 'extension-apiserver-authentication';

export interface CredentialRecord {
  /** The first revision of the cluster's secrets that has a cross-certificate. */
  readonly crossSignedFrom?: number;
  readonly nodes?: NodeCredentialSync;
  /** The latest attempt to remove replaced CAs from that ConfigMap, and the number of rotations before it. */
  readonly extensionCas?: Attempt & { readonly rotations: number };
  /** What the latest rotation ended, and what it kept. */
  readonly rotationResult?: string;
}

/** Whether Kubernetes approves a kubelet's request to renew its own certificate. */
export type Renewals = 'allowed' | 'blocked';

/** The latest attempt to leave only the current bootstrap token, and to set the renewals. */
export interface NodeCredentialSync extends Attempt {
  readonly renewals: Renewals;
  /** In the latest rotation, old credentials could request certificates while the new CA signed. */
  readonly wasExposed?: true;
}
