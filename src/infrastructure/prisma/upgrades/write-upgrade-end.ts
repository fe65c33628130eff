import { Prisma } from '../../../generated/prisma/client';
import type { ConfigRejection } from '../../../domain/planner/model/stored/machine-config';
import type { SentUpgrade } from '../../../domain/planner/model/stored/machine-upgrade';
import { beginTakingBack } from '../../../database/statements/begin-taking-back';

/** Records how a machine's Talos upgrade or config reboot ended. A null failure means success. */
export async function writeUpgradeEnd(
  tx: Prisma.TransactionClient,
  clusterId: string,
  machineId: string,
  failure: SentUpgrade['failure'] | null,
): Promise<void> {
  if (failure !== null) {
    await beginTakingBack(tx, clusterId);
  }
  const where = { id: machineId, clusterId };
  const found = await tx.machine.findFirst({ where, select: { upgrade: true, configRejection: true } });
  const sent = found?.upgrade as Prisma.InputJsonObject | null | undefined;
  const earlier = sent?.['failedUpgrade'] ?? Prisma.DbNull;
  const upgrade = failure === null ? earlier : { ...sent, failure: failure ?? null };
  // After a config reboot, clear the machine's pending-reboot mark even if its response to the config was lost.
  const rejection = found?.configRejection as Pick<ConfigRejection, 'needsReboot'> | null | undefined;
  const isAnswered = failure === null && sent?.['kind'] === 'config' && rejection?.needsReboot === true;
  const data = { upgrade, ...(isAnswered && { configRejection: Prisma.DbNull }) };
  await tx.machine.updateMany({ where, data });
}
