/** After a hold, a cluster with a lifetime gets a full notice again, also if no worker has seen the hold. */
import { Prisma } from '../../generated/prisma/client';

export const RESTART_NOTICES = `UPDATE clusters SET expiry = expiry - 'noticeLeftMs'
  WHERE expires_at IS NOT NULL AND expiry -> 'noticeLeftMs' IS NOT NULL`;

/** Without an ID, it covers all clusters that the client may write. */
export async function restartNotices(
  client: Pick<Prisma.TransactionClient, '$executeRaw'>,
  clusterId: string | null = null,
): Promise<void> {
  await client.$executeRaw`${Prisma.raw(RESTART_NOTICES)} AND id = coalesce(${clusterId}::uuid, id)`;
}
