import { createPublicKey, type KeyObject } from 'node:crypto';
import { IssuerRepository } from '../../../modules/workload-identity/issuer.repository';
import type { ClusterSecrets } from '../../../reconcile/ports/cluster-secrets';
import type { SystemPrisma } from '../prisma-clients';

/** Reads the key from the cluster's secrets, so that tokens can be verified while its API servers are down. */
export class PrismaIssuerRepository extends IssuerRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: ClusterSecrets,
  ) {
    super();
  }

  async findKey(id: string): Promise<KeyObject | undefined> {
    const spec = { path: ['features', 'workloadIdentity'], equals: true };
    const isPublic = (await this.prisma.cluster.count({ where: { id, spec } })) === 1;
    return isPublic && (await this.secrets.has(id))
      ? createPublicKey((await this.secrets.load(id)).certs.k8sServiceAccountKey)
      : undefined;
  }
}
