import { listNodeGroups, type NodeGroup } from '../../domain/planner/autoscaling/node-groups';
import type { PoolChange, Scaling } from '../../domain/planner/autoscaling/scale-pool';
import type { ClusterSnapshot } from '../../domain/planner/model/cluster-snapshot';
import { Prisma } from '../../generated/prisma/client';
import type { ConfigSettings } from '../../reconcile/cluster/config/machine-config-inputs';
import { buildSnapshot } from '../../reconcile/cluster/observe/build-snapshot';
import { json } from '../../database/statements/json-columns';
import { readClusterRecords } from '../../database/statements/read-cluster-records';
import { rowsOf } from '../../database/statements/read-cluster-state';
import { recordEvent } from '../../database/statements/write-cluster-state';
import { writeDeparture } from '../../database/statements/write-departure';
import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clusterChanged, writeOutbox } from '../../database/statements/write-outbox';
import { readHeadroom } from './headroom.repository';
import { quotaLock } from '../../database/quota-lock';

type Tx = Prisma.TransactionClient;

export interface ClusterPools {
  readonly snapshot: ClusterSnapshot;
  readonly groups: readonly NodeGroup[];
  readonly secretsRevision: number;
  readonly abandonments: number;
  /** The Talos version at cluster creation. */
  readonly contractVersion: string;
}

/**
 * A cluster's autoscaled pools, which are undefined if the cluster does not exist. It uses the system login, because the
 * requests for an offered class belong to the platform.
 */
export class PoolRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly settings: ConfigSettings,
  ) {}

  read(clusterId: string): Promise<ClusterPools | undefined> {
    return this.readWith(this.prisma, clusterId);
  }

  /** Reads, decides and writes in one transaction, during which no command changes the cluster or uses its tenant's quota. */
  change(id: string, decide: (pools: ClusterPools | undefined) => Scaling): Promise<Scaling> {
    return this.prisma.$transaction(async (tx) => {
      // A sync takes the same locks in the same order. A pause and a machine's lock take the first.
      const [locked] = await tx.$queryRaw<{ tenantId: string }[]>`
        SELECT tenant_id AS "tenantId" FROM clusters WHERE id = ${id}::uuid FOR NO KEY UPDATE`;
      if (locked === undefined) {
        return decide(undefined);
      }
      const { tenantId } = locked;
      await tx.$executeRaw(quotaLock(tenantId));
      const scaling = decide(await this.readWith(tx, id));
      for (const change of scaling.changes) {
        await write(tx, { tenantId, id }, change);
      }
      return scaling;
    });
  }

  private async readWith(tx: Tx, clusterId: string): Promise<ClusterPools | undefined> {
    const records = await readClusterRecords(tx, clusterId);
    if (records === undefined) {
      return undefined;
    }
    const rows = rowsOf(records);
    const { tenantId, secretsRevision, abandoned, createdWithTalos: contractVersion } = rows.cluster;
    const snapshot = buildSnapshot(rows, this.settings, new Date());
    const groups = listNodeGroups(snapshot, await readHeadroom(tx, tenantId));
    return { snapshot, groups, secretsRevision, abandonments: abandoned?.times ?? 0, contractVersion };
  }
}

async function write(
  tx: Tx,
  cluster: { readonly tenantId: string; readonly id: string },
  { setId, replicas, remove = [], departures, growthLimit, volumeHolders, event }: PoolChange,
): Promise<void> {
  const version = { increment: 1 };
  await tx.machineRequest.updateMany({
    where: { id: { in: [...remove] }, deprovisionRequestedAt: null },
    data: { deprovisionRequestedAt: new Date(), version },
  });
  for (const [requestId, transition] of departures ?? []) {
    await writeDeparture(tx, requestId, transition, new Date());
  }
  await tx.machineSet.updateMany({
    where: { id: setId },
    data: {
      ...(replicas !== undefined && { replicas }),
      ...(growthLimit !== undefined && {
        growthLimit: growthLimit === null ? Prisma.DbNull : json(growthLimit),
      }),
      ...(volumeHolders && { volumeHolders: json(volumeHolders) }),
      version,
    },
  });
  if (event !== undefined) {
    await recordEvent(tx, cluster, event);
  }
  await writeOutbox(tx, cluster.tenantId, [clusterChanged(cluster.id)]);
}
