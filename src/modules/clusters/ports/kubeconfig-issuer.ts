export interface KubeconfigRequest {
  readonly clusterId: string;
  readonly clusterName: string;
  /** The hostname by which the gateway routes to the cluster. It becomes the kubeconfig's tls-server-name. */
  readonly endpointHost: string;
  /** The client certificate's common name, which is the user name in the Kubernetes audit log. */
  readonly userName: string;
  readonly groups: readonly string[];
  readonly ttlSeconds: number;
}

export interface IssuedKubeconfig {
  readonly kubeconfig: string;
  readonly expiresAt: Date;
}

/** Issues a short-lived kubeconfig from the cluster's own CA. */
export abstract class KubeconfigIssuer {
  /** Issues a kubeconfig. Throws CLUSTER_NOT_READY while the cluster has no secrets yet. */
  abstract issue(request: KubeconfigRequest): Promise<IssuedKubeconfig>;
}
