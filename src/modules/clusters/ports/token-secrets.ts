/** Asks a cluster's Kubernetes API, so call it outside transactions. It reads across tenants: check access first. */
export abstract class TokenSecrets {
  /** The service-account token Secrets, as `NAMESPACE/NAME`. Undefined if no API server lists them. */
  abstract list(clusterId: string): Promise<readonly string[] | undefined>;
}
