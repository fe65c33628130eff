import { Injectable } from '@nestjs/common';
import { Outbox } from '../../database/outbox';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

@Injectable()
export class SettingsChangeRepository {
  constructor(private readonly outbox: Outbox) {}

  /** Tells the tenant's watches, and the operators who poll the revision. */
  async announce(tx: TenantTx): Promise<void> {
    await this.outbox.append(tx, { kind: 'Tenant', objectId: tx.tenantId, change: 'updated' });
    await clientOf(tx).$executeRaw`SELECT nextval('settings_revision_seq')`;
  }
}
