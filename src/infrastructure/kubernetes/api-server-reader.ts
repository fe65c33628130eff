/** Reads from a cluster's Kubernetes API for a request, outside a reconcile. */
import { servesKubernetes } from '../../domain/machines/machine-outages';
import { DomainError } from '../../domain/shared/errors';
import { splitEndpoint } from '../../platform/network/machine-dialer';
import type { ClusterRows } from '../../reconcile/cluster/cluster-rows';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { ClientIdentities } from '../talos/connection/client-identities';
import type { KubernetesTarget } from './kubernetes-call';

export class ApiServerReader {
  private readonly identities = new ClientIdentities(() => new Date());

  constructor(private readonly secrets: Pick<ClusterSecrets, 'load'>) {}

  /** Tries each API server that served at its last probe. Undefined if `read` fails with all of them. */
  async read<T>(
    { cluster, machines }: ClusterRows,
    read: (target: KubernetesTarget) => Promise<T>,
  ): Promise<T | undefined> {
    for (const { kubernetesEndpoint } of machines.filter(
      (m) => !m.gone && m.facts && servesKubernetes(m.facts),
    )) {
      try {
        const bundle = await this.secrets.load(cluster.id, cluster.secretsRevision);
        const identity = await this.identities.kubernetesAdmin(bundle);
        return await read({ ...splitEndpoint(kubernetesEndpoint), identity });
      } catch (error) {
        if (!(error instanceof DomainError)) {
          throw error;
        }
      }
    }
    return undefined;
  }
}
