/** Keeps the CA certificates with which the gateway verifies each cluster's API servers. */
import { within } from '../../platform/within';
import type { AccessRepository, ClusterStanding } from './access.repository';

/** How long a connection waits for newer CAs. Adjacent phases of a rotation are compatible, so the last ones may do. */
const ANSWER_MS = 1_000;
/** Without any, it can only wait. Kubernetes clients give up after ten seconds. */
export const FIRST_ANSWER_MS = 8_000;

export class ClusterTrust {
  private readonly byCluster = new Map<string, { readonly revision: number; readonly pem: string }>();

  constructor(private readonly repository: Pick<AccessRepository, 'trustedCas'>) {}

  /** Undefined if the cluster's CAs have never been read. */
  async of(cluster: ClusterStanding): Promise<string | undefined> {
    if (!this.isCurrent(cluster)) {
      const limitMs = this.byCluster.has(cluster.id) ? ANSWER_MS : FIRST_ANSWER_MS;
      await within(limitMs, this.load(cluster)).catch(() => undefined);
    }
    return this.byCluster.get(cluster.id)?.pem;
  }

  /** Prepares for an outage, and forgets the clusters that are not listed. */
  async preload(clusters: readonly ClusterStanding[], signal: AbortSignal): Promise<void> {
    const listed = new Set(clusters.map(({ id }) => id));
    for (const id of [...this.byCluster.keys()].filter((known) => !listed.has(known))) {
      this.byCluster.delete(id);
    }
    for (const cluster of clusters) {
      if (!signal.aborted) {
        await this.of(cluster);
      }
    }
  }

  private isCurrent({ id, secretsRevision }: ClusterStanding): boolean {
    return this.byCluster.get(id)?.revision === secretsRevision;
  }

  private async load({ id, secretsRevision }: ClusterStanding): Promise<void> {
    this.byCluster.set(id, { revision: secretsRevision, pem: await this.repository.trustedCas(id) });
  }
}
