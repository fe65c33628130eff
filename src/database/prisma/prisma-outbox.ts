import { Outbox, type OutboxEntry } from '../outbox';
import { writeOutbox } from '../statements/write-outbox';
import type { TenantTx } from '../tenant-unit-of-work';
import { clientOf } from './prisma-tenant-unit-of-work';

export class PrismaOutbox extends Outbox {
  async appendAll(tx: TenantTx, entries: readonly OutboxEntry[]): Promise<void> {
    await writeOutbox(clientOf(tx), tx.tenantId, entries);
  }
}
