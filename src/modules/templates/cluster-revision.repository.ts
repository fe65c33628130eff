import { Injectable } from '@nestjs/common';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { Prisma } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { ClusterRow } from '../clusters/cluster-rows';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export const REVISIONS_KEPT = 20;

/** An earlier spec of a cluster. */
export interface ClusterRevision {
  readonly generation: number;
  readonly until: Date;
  /** The user or token that replaced this revision of the cluster's spec. */
  readonly changedBy: string;
}

@Injectable()
export class ClusterRevisionRepository {
  /** Lists a cluster's revisions, newest first. */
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

  /** Saves a cluster's spec as a revision before it changes, and drops the oldest revision if there are too many. */
  async keep(tx: TenantTx, { id, generation, spec }: ClusterRow, changedBy: string): Promise<void> {
    const { clusterRevision } = clientOf(tx);
    await clusterRevision.createMany({
      data: {
        tenantId: tx.tenantId,
        clusterId: id,
        generation,
        until: new Date(),
        changedBy,
        spec: spec as unknown as Prisma.InputJsonObject,
      },
    });
    await clusterRevision.deleteMany({
      where: { clusterId: id, generation: { lte: generation - REVISIONS_KEPT } },
    });
  }
}
