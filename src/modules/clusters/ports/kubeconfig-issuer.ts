export interface KubeconfigRequest {
  readonly clusterId: string;
  readonly clusterName: string;
  /** The name that the gateway routes by; the kubeconfig's tls-server-name. */
  readonly endpointHost: string;
  /** Becomes the common name of the client certificate, and so the user in the cluster's own audit log. */
  readonly userName: string;
  readonly ttlSeconds: number;
}

export interface IssuedKubeconfig {
  readonly kubeconfig: string;
  readonly expiresAt: Date;
}

/** Issues a short-lived kubeconfig from the cluster's own CA. */
export abstract class KubeconfigIssuer {
  /** Throws CLUSTER_NOT_READY while the cluster has no secrets yet. */
  abstract issue(request: KubeconfigRequest): Promise<IssuedKubeconfig>;
}
