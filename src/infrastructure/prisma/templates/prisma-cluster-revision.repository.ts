import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterSpec } from '../../../domain/cluster/cluster-spec';
import {
  ClusterRevisionRepository,
  REVISIONS_KEPT,
  type ClusterRevision,
} from '../../../modules/templates/cluster-revision.repository';
import type { ClusterRow } from '../../../modules/clusters/cluster.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { clientOf } from '../prisma-tenant-unit-of-work';

export class PrismaClusterRevisionRepository extends ClusterRevisionRepository {
  list(tx: TenantTx, clusterId: string): Promise<readonly ClusterRevision[]> {
    return clientOf(tx).clusterRevision.findMany({
      where: { clusterId },
      select: { generation: true, until: true, changedBy: true },
      orderBy: { generation: 'desc' },
    });
  }

  async find(tx: TenantTx, clusterId: string, generation: number): Promise<ClusterSpec | undefined> {
    const found = await clientOf(tx).clusterRevision.findUnique({
      where: { clusterId_generation: { clusterId, generation } },
      select: { spec: true },
    });
    return found?.spec as ClusterSpec | undefined;
  }

  async keep(tx: TenantTx, { id, generation, spec }: ClusterRow, changedBy: string): Promise<void> {
    const { clusterRevision } = clientOf(tx);
    await clusterRevision.createMany({
      data: {
        ...{ tenantId: tx.tenantId, clusterId: id, generation, until: new Date(), changedBy },
        spec: spec as unknown as Prisma.InputJsonObject,
      },
    });
    await clusterRevision.deleteMany({
      where: { clusterId: id, generation: { lte: generation - REVISIONS_KEPT } },
    });
  }
}
