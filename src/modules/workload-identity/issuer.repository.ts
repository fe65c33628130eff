import { createPublicKey, type KeyObject } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { alsoVerifying } from '../../domain/machine-config/secrets/rotate-cas';
import { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';

/** Reads the keys from the cluster's secrets, so that tokens can be verified while its API servers are down. */
@Injectable()
export class IssuerRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: ClusterSecrets,
  ) {}

  /** The public keys of a cluster's service-account tokens, in any tenant; undefined unless it has workload identity. */
  async findKeys(id: string): Promise<readonly KeyObject[] | undefined> {
    const spec = { path: ['features', 'workloadIdentity'], equals: true };
    const isPublic = (await this.prisma.cluster.count({ where: { id, spec } })) === 1;
    if (!isPublic || !(await this.secrets.has(id))) {
      return undefined;
    }
    const bundle = await this.secrets.load(id);
    return [bundle.certs.k8sServiceAccountKey, alsoVerifying(bundle) ?? []]
      .flat()
      .map((pem) => createPublicKey(pem));
  }
}
