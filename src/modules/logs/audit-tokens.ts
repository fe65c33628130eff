export abstract class AuditTokens {
  /** The token with which the cluster's API servers send audit events; undefined if there is no such cluster. */
  abstract find(clusterId: string): Promise<string | undefined>;
}
