import type { RotationScope, SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';

/** What a cluster inherits from another cluster's backup. It opens the copied data, and gives no access to the source. */
export interface InheritedSecrets {
  readonly secretboxEncryptionSecret: string;
}

/** Each cluster's secrets bundle: created once and stored encrypted. Only a CA rotation changes it. */
export abstract class ClusterSecrets {
  /**
   * Creates the bundle if missing; concurrent callers get the same one. A cluster restored from another's backup inherits
   * the keys in `heritage`.
   */
  abstract ensure(clusterId: string, talosVersion: string, heritage?: InheritedSecrets): Promise<void>;
  abstract has(clusterId: string): Promise<boolean>;
  /**
   * @param revision the revision that the plan used; the newest if absent.
   * @throws DomainError `not-found` CLUSTER_SECRETS_MISSING; `stale` CLUSTER_SECRETS_REPLACED.
   */
  abstract load(clusterId: string, revision?: number): Promise<SecretsBundle>;
  /** Advances the CA rotation from `revision`, if `isUnderstood` accepts the new bundle. Idempotent. */
  abstract turn(
    clusterId: string,
    revision: number,
    scope: RotationScope | undefined,
    isUnderstood: (next: SecretsBundle) => Promise<boolean>,
  ): Promise<void>;
  /** Issues an API server's certificate from the bundle's newest Kubernetes CA. Returns it with its key, as PEM. */
  abstract issueServingCertificate(bundle: SecretsBundle, names: readonly string[]): Promise<string>;
  /** Deletes the bundle, including its CA keys. Idempotent. */
  abstract destroy(clusterId: string): Promise<void>;
}
