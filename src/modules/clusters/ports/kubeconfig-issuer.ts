import type { KubeconfigGrant } from '../../../domain/access/kubeconfig-grant';

export interface KubeconfigRequest {
  readonly clusterId: string;
  readonly clusterName: string;
  /** The hostname by which the gateway routes to the cluster. */
  readonly endpointHost: string;
  /** The client certificate's common name, which is the user name in the Kubernetes audit log. */
  readonly userName: string;
  readonly groups: readonly string[];
  readonly ttlSeconds: number;
  /** What the gateway checks. Without it, the cluster itself trusts the certificate, and nothing can revoke it. */
  readonly grant?: KubeconfigGrant;
}

export interface IssuedKubeconfig {
  readonly kubeconfig: string;
  readonly expiresAt: Date;
}

/** Issues short-lived kubeconfigs. */
export abstract class KubeconfigIssuer {
  /** Issues a kubeconfig. Throws CLUSTER_NOT_READY while the cluster has no secrets yet. */
  abstract issue(request: KubeconfigRequest): Promise<IssuedKubeconfig>;
}
