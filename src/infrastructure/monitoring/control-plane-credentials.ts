/** Client certificates for each control plane, cached so that a scrape needs no SQL and no signing. */
import { X509Certificate } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { ControlPlane } from '../../modules/monitoring/control-planes';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { ClientIdentities } from '../talos/connection/client-identities';
import type { ClientIdentity } from '../talos/connection/talos-connection';

export interface PlaneCredentials {
  readonly talos: ClientIdentity;
  readonly kubernetes: ClientIdentity;
  readonly etcd: ClientIdentity;
  /** When the earliest of the cluster's CAs expires. */
  readonly caExpiresAt: number;
}

/** Collection visits every cluster in turn, so a cache smaller than the fleet would never hit. */
const MAX_CLUSTERS = 5_000;
/** Cache entries expire first: `ClientIdentities` returns certificates with at least 12 hours left. */
const MAX_AGE_MS = 11 * 3_600_000;

export class ControlPlaneCredentials {
  private readonly cache = new LRUCache<string, PlaneCredentials>({
    max: MAX_CLUSTERS,
    ttl: MAX_AGE_MS,
  });

  constructor(
    private readonly secrets: Pick<ClusterSecrets, 'load'>,
    private readonly identities: ClientIdentities = new ClientIdentities(() => new Date()),
  ) {}

  async of({ clusterId, secretsRevision }: ControlPlane): Promise<PlaneCredentials> {
    const key = `${clusterId} ${secretsRevision}`;
    const cached = this.cache.get(key);
    if (cached !== undefined) {
      return cached;
    }
    const bundle = await this.secrets.load(clusterId, secretsRevision);
    const { os, k8s, k8sAggregator, etcd } = bundle.certs;
    const credentials = {
      talos: await this.identities.talosAdmin(bundle),
      kubernetes: await this.identities.kubernetesAdmin(bundle),
      etcd: await this.identities.etcdClient(bundle),
      caExpiresAt: Math.min(
        ...[os, k8s, k8sAggregator, etcd].map(({ crt }) => Date.parse(new X509Certificate(crt).validTo)),
      ),
    };
    this.cache.set(key, credentials);
    return credentials;
  }
}
