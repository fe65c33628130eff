import { Prisma } from '../../../generated/prisma/client';
import type { OutboxKind } from '../../../database/outbox';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import { ChangeFeed, type ChangePage, type PublishedChange } from '../../../modules/watch/change-feed';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';

const NEWEST = Prisma.sql`greatest(max(seq), (SELECT last_value FROM outbox_pruned_seq WHERE is_called))`;

export class PrismaChangeFeed extends ChangeFeed {
  async prunedTo(tx: TenantTx): Promise<bigint> {
    const [row] = await clientOf(tx).$queryRaw<
      { last_value: bigint; is_called: boolean }[]
    >`SELECT last_value, is_called FROM outbox_pruned_seq`;
    return row?.is_called === true ? row.last_value : 0n;
  }

  async newest(tx: TenantTx, secondsAgo: number): Promise<bigint> {
    // Use the database clock, as the outbox relay does when it publishes a change.
    const [row] = await clientOf(tx).$queryRaw<{ seq: bigint | null }[]>`
      SELECT ${NEWEST} AS seq FROM outbox
      WHERE published_at <= clock_timestamp() - ${secondsAgo}::int * interval '1 second'`;
    return row?.seq ?? 0n;
  }

  async after(tx: TenantTx, seq: bigint, kinds: readonly OutboxKind[], limit: number): Promise<ChangePage> {
    const rows = await clientOf(tx).$queryRaw<
      ({ newest: bigint | null } & (PublishedChange | { seq: null }))[]
    >`
      SELECT * FROM (SELECT ${NEWEST} AS newest FROM outbox) head LEFT JOIN (
        SELECT seq, kind, object_id AS "objectId", change FROM outbox
        WHERE seq > ${seq} AND kind = ANY(${kinds}::text[]) ORDER BY seq LIMIT ${limit}) page ON true
      ORDER BY seq`;
    return { newest: rows[0]?.newest ?? 0n, changes: rows.filter((row) => row.seq !== null) };
  }
}
