import { Outbox, type OutboxEntry } from '../outbox';
import { INSERT_OUTBOX, writeOutbox } from '../statements/write-outbox';
import type { TenantTx } from '../tenant-unit-of-work';
import { clientOf } from './prisma-tenant-unit-of-work';

export class PrismaOutbox extends Outbox {
  async append(tx: TenantTx, entry: OutboxEntry): Promise<void> {
    await writeOutbox(clientOf(tx), tx.tenantId, [entry]);
  }

  /** Prisma's `createMany` needs seconds for that many rows. */
  async appendAll(tx: TenantTx, entries: readonly OutboxEntry[]): Promise<void> {
    await clientOf(tx).$executeRaw`
      ${INSERT_OUTBOX} SELECT ${tx.tenantId}::uuid, e.* FROM jsonb_to_recordset(${JSON.stringify(entries)}::text::jsonb)
        e (kind text, "objectId" uuid, change text, "hintKey" text)`;
  }
}
