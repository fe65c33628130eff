import { Injectable } from '@nestjs/common';
import { Outbox } from '../../database/outbox';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';

@Injectable()
export class SettingsChangeRepository {
  constructor(
    private readonly outbox: Outbox,
    private readonly prisma: SystemPrisma,
  ) {}

  /** Tells the tenant's watches, and the operators who poll the revision. */
  async announce(tx: TenantTx): Promise<void> {
    await this.outbox.append(tx, { kind: 'Tenant', objectId: tx.tenantId, change: 'updated' });
    await clientOf(tx).$executeRaw`SELECT nextval('settings_revision_seq')`;
  }

  /** Tells the watches of every tenant but the platform's. */
  async announceToTenants(): Promise<void> {
    await this.prisma.$executeRaw`
      ${INSERT_OUTBOX} SELECT id, 'Tenant', id, 'updated', NULL FROM tenants WHERE kind = 'tenant' AND deleted_at IS NULL`;
  }
}
