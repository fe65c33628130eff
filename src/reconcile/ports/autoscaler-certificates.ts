import type { AutoscalerCredentials } from '../../domain/autoscaling/autoscaler-patch';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';

/** Issues the client certificates of a cluster's autoscaler: one for its API server, and one for the provider gateway. */
export abstract class AutoscalerCertificates {
  /** `abandonments` is how often the cluster has abandoned machines, if ever. */
  abstract issue(
    clusterId: string,
    secrets: SecretsBundle,
    abandonments?: number,
  ): Promise<AutoscalerCredentials>;
}
