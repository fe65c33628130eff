import { Outbox, type OutboxEntry } from '../outbox';
import type { TenantTx } from '../tenant-unit-of-work';
import { clientOf } from './prisma-tenant-unit-of-work';

export class PrismaOutbox extends Outbox {
  async append(tx: TenantTx, entry: OutboxEntry): Promise<void> {
    const { kind, objectId, change, hintKey } = entry;
    // Insert with createMany, which unlike create does not read the row back.
    await clientOf(tx).outbox.createMany({
      data: [{ tenantId: tx.tenantId, kind, objectId, change, hintKey: hintKey ?? null }],
    });
  }
}
