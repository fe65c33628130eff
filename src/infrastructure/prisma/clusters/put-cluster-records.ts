/** Writes single entries of a cluster's JSON columns, and leaves the others unchanged. */
import { CredentialRecord } from '../../../domain/rotation/credential-record';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';
import { json, readNullable } from '../../../database/statements/json-columns';
import type { RotationProgress } from '../../../domain/planner/model/stored/secrets';
import type { NodeTask } from '../../../domain/planner/model/stored/nodes';
import type { ManifestRecord } from '../../../domain/planner/model/stored/manifests';

type Tx = Prisma.TransactionClient;

export function putSchematic(
  tx: Tx,
  id: string,
  answer: ClusterRow['schematics'],
  outdated: readonly string[],
): Promise<number> {
  const added = JSON.stringify(answer);
  return tx.$executeRaw`UPDATE clusters SET schematics = (schematics - ${outdated}::text[]) || ${added}::jsonb WHERE id = ${id}::uuid`;
}

/** Stores the record of an applied manifest. Omitting `record` deletes it. */
export function putManifest(tx: Tx, id: string, name: string, record?: ManifestRecord): Promise<number> {
  const added = JSON.stringify(record === undefined ? {} : { [name]: record });
  return tx.$executeRaw`UPDATE clusters SET manifests = (manifests - ${name}::text) || ${added}::jsonb WHERE id = ${id}::uuid`;
}

/** Omitting `task` deletes it. Only the holder of the cluster's lease writes this column. */
export async function putNodeTask(tx: Tx, id: string, node: string, task?: NodeTask): Promise<void> {
  const cluster = await tx.cluster.findUnique({ where: { id }, select: { nodeCleanup: true } });
  const others = Object.entries(cluster?.nodeCleanup ?? {}).filter(([name]) => name !== node);
  const nodeCleanup = json(
    Object.fromEntries([...others, ...(task === undefined ? [] : [[node, task] as const])]),
  );
  await tx.cluster.updateMany({ where: { id }, data: { nodeCleanup } });
}

/** During a CA rotation, only the holder of the cluster's lease writes the `ca_rotation` column. */
export async function putRotationProgress(tx: Tx, id: string, progress: RotationProgress): Promise<void> {
  const cluster = await tx.cluster.findUnique({ where: { id }, select: { caRotation: true } });
  if (cluster?.caRotation) {
    await tx.cluster.updateMany({
      where: { id },
      data: { caRotation: json({ ...(cluster.caRotation as object), ...progress }) },
    });
  }
}

/** Reads the record again, because another step of the same plan may have changed it. */
export async function putCredentials(tx: Tx, id: string, change: CredentialRecord): Promise<void> {
  const cluster = await tx.cluster.findUnique({ where: { id }, select: { credentials: true } });
  await tx.cluster.updateMany({
    where: { id },
    data: { credentials: json({ ...readNullable(cluster, 'credentials', CredentialRecord), ...change }) },
  });
}
