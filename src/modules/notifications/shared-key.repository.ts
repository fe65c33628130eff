/**
 * Finds the copies to which a release up to 0.8.0 gave their source's signing key. A template need not name its backup
 * after the creation, so only the keys themselves tell.
 */
import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import { recordEvent } from '../../database/statements/write-cluster-state';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { adviseForCopy, KEYS_EXPOSED, type KeyOwner } from '../../domain/rotation/exposed-keys';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';

interface Cluster extends KeyOwner {
  readonly id: string;
  readonly tenantId: string;
}

export class SharedKeyRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: Pick<ClusterSecrets, 'has' | 'load'>,
    /** Gets the error of a tenant that could not be checked. The next run tries it again. */
    private readonly onError: (error: unknown) => void,
  ) {}

  /** Records one event for each such copy, however many workers run this. */
  async warn(): Promise<void> {
    const tenants = await this.prisma.cluster.groupBy({
      by: ['tenantId'],
      where: { signingKeyChecked: null, deleteRequestedAt: null },
    });
    for (const { tenantId } of tenants) {
      await this.checkTenant(tenantId).catch(this.onError);
    }
  }

  /** A backup restores only within its tenant, and the oldest cluster with a key is the source of the others. */
  private async checkTenant(tenantId: string): Promise<void> {
    const rows = await this.prisma.cluster.findMany({
      where: { tenantId, deleteRequestedAt: null },
      orderBy: [{ createdAt: 'asc' }, { id: 'asc' }],
      select: { id: true, name: true, spec: true, signingKeyChecked: true },
    });
    const sources = new Map<string, Cluster>();
    for (const { id, name, spec, signingKeyChecked } of rows) {
      if (await this.secrets.has(id)) {
        const cluster = { id, tenantId, name, spec: spec as unknown as ClusterSpec };
        const key = (await this.secrets.load(id)).certs.k8sServiceAccountKey;
        const source = sources.get(key);
        sources.set(key, source ?? cluster);
        if (signingKeyChecked === null) {
          await this.recordCheck(cluster, source);
        }
      }
    }
  }

  private recordCheck(cluster: Cluster, source: Cluster | undefined): Promise<void> {
    return this.prisma.$transaction(async (tx) => {
      const { count } = await tx.cluster.updateMany({
        where: { id: cluster.id, signingKeyChecked: null },
        data: { signingKeyChecked: true },
      });
      if (count === 1 && source !== undefined) {
        const message = adviseForCopy(cluster.name, source);
        await recordEvent(tx, cluster, { type: 'Warning', reason: KEYS_EXPOSED, message });
      }
    });
  }
}
