/** The only statements that insert into the outbox. A handler uses `Outbox`. */
import { Prisma } from '../../generated/prisma/client';
import type { OutboxEntry } from '../outbox';

/** An entry without a `hintKey` queues no reconcile. */
export async function writeOutbox(
  client: Pick<Prisma.TransactionClient, 'outbox'>,
  tenantId: string,
  entries: readonly OutboxEntry[],
): Promise<void> {
  const data = entries.map(({ kind, objectId, change, hintKey = null }) => ({
    tenantId,
    kind,
    objectId,
    change,
    hintKey,
  }));
  // Unlike create, createMany does not read the rows back.
  await client.outbox.createMany({ data });
}

/** The entry for a change of a cluster that needs a reconcile. */
export const clusterChanged = (id: string): OutboxEntry => ({
  kind: 'Cluster',
  objectId: id,
  change: 'updated',
  hintKey: `cluster:${id}`,
});

/** For use in raw SQL. A `SELECT` follows, of the tenant ID, kind, object ID, change and hint key. */
export const INSERT_OUTBOX = Prisma.sql`INSERT INTO outbox (tenant_id, kind, object_id, change, hint_key)`;
