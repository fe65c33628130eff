/** Marks a cluster whose halted or aborted upgrade is given up and taken back; see `holdsOtherChanges`. */
import type { Prisma } from '../../generated/prisma/client';

/** Returns whether the cluster lacked the mark. */
export async function beginTakingBack(tx: Prisma.TransactionClient, id: string): Promise<boolean> {
  const where = { id, takesBackSince: null };
  const { count } = await tx.cluster.updateMany({ where, data: { takesBackSince: new Date() } });
  return count > 0;
}
