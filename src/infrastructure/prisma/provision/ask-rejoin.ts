import { DomainError } from '../../../domain/shared/errors';
import type { Prisma } from '../../../generated/prisma/client';

/** Offers a provisioned request to its provider again, unless the machine has meanwhile come back from its disk. */
export async function askRejoin(
  tx: Prisma.TransactionClient,
  id: string,
  rejoinAskedAt: Date,
): Promise<void> {
  const { count } = await tx.machineRequest.updateMany({
    where: { id, canRejoin: true, phase: 'Provisioned', deprovisionRequestedAt: null },
    data: { phase: 'Pending', attempt: 0, rejoinAskedAt, version: { increment: 1 } },
  });
  if (count === 0) {
    throw new DomainError('stale', 'MACHINE_BUSY', 'the machine no longer needs a restart');
  }
}
