import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';

/** What a cluster that begins from another one's backup takes over. */
export interface Heritage {
  readonly secretboxEncryptionSecret: string;
  readonly k8sServiceAccountKey: string;
}

/** The secrets bundle of each cluster: made once, kept encrypted; only its certificate authorities are ever replaced. */
export abstract class ClusterSecrets {
  /**
   * Makes the bundle unless there is one; callers that race get the same. Whoever begins from another cluster's backup
   * inherits what its data were encrypted and signed with.
   */
  abstract ensure(clusterId: string, talosVersion: string, heritage?: Heritage): Promise<void>;
  abstract has(clusterId: string): Promise<boolean>;
  /**
   * @param revision the one that the caller has planned with; absent: the newest.
   * @throws DomainError `not-found` CLUSTER_SECRETS_MISSING; `stale` CLUSTER_SECRETS_REPLACED: another one is there by now.
   */
  abstract load(clusterId: string, revision?: number): Promise<SecretsBundle>;
  /**
   * Takes the next turn of `rotateCas` after that revision, if `isUnderstood` says so of the bundle that it leads to.
   * Nothing when it was taken already.
   */
  abstract turn(
    clusterId: string,
    revision: number,
    isUnderstood: (next: SecretsBundle) => Promise<boolean>,
  ): Promise<void>;
  /** Nothing signed by its CAs can be made afterwards. Idempotent. */
  abstract destroy(clusterId: string): Promise<void>;
}
