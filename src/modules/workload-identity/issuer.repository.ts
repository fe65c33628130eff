import { createPublicKey, type KeyObject } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';

/** Reads the key from the cluster's secrets, so that tokens can be verified while its API servers are down. */
@Injectable()
export class IssuerRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: ClusterSecrets,
  ) {}

  /** The public key of a cluster's service-account tokens, in any tenant; undefined unless it has workload identity. */
  async findKey(id: string): Promise<KeyObject | undefined> {
    const spec = { path: ['features', 'workloadIdentity'], equals: true };
    const isPublic = (await this.prisma.cluster.count({ where: { id, spec } })) === 1;
    return isPublic && (await this.secrets.has(id))
      ? createPublicKey((await this.secrets.load(id)).certs.k8sServiceAccountKey)
      : undefined;
  }
}
