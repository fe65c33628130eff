import { json } from '../../../database/statements/json-columns';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { optsOut, withoutOptOut } from '../../../domain/konnectivity/conversion';
import type { ConfigFeatures } from '../../../domain/templates/config-features';
import { Prisma } from '../../../generated/prisma/client';

/** Gives a converted cluster the settings that its machines already have, so that no config changes. */
export async function endConversion(
  tx: Prisma.TransactionClient,
  id: string,
  convertedAt: Date | undefined,
): Promise<void> {
  // This locks the row, so that no sync changes the spec before it is written again.
  const stored = await tx.cluster.update({
    where: { id },
    data: { conversion: Prisma.DbNull },
    select: { spec: true, goodFeatures: true },
  });
  if (convertedAt === undefined) {
    return;
  }
  const spec = stored.spec as unknown as ClusterSpec;
  const goodFeatures = stored.goodFeatures as ConfigFeatures | null;
  await tx.cluster.update({
    where: { id },
    data: {
      hiddenNodes: true,
      konnectivityDefault: true,
      convertedAt,
      version: { increment: 1 },
      ...(optsOut(spec) && { spec: json(withoutOptOut(spec)) }),
      ...(goodFeatures && { goodFeatures: json({ ...goodFeatures, konnectivity: true }) }),
    },
    select: { id: true },
  });
}
