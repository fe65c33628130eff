import { Injectable } from '@nestjs/common';
import { belongsInPlatformLog, platformCopy } from '../../domain/operator-view/platform-copy';
import type { Prisma } from '../../generated/prisma/client';
import { chainHash, NO_ROWS, type AuditFacts, type AuditHead } from '../audit-chain';
import { AuditLog, type AuditEntry } from '../audit-log';
import type { TenantTx } from '../tenant-unit-of-work';
import { newId } from '../../platform/ids';
import { SystemPrisma } from './prisma-clients';
import { asTenant, clientOf } from './prisma-tenant-unit-of-work';

@Injectable()
export class PrismaAuditLog extends AuditLog {
  constructor(private readonly system: SystemPrisma) {
    super();
  }

  async append(tx: TenantTx, entry: AuditEntry): Promise<void> {
    await this.extendChain(tx, entry);
    if (!belongsInPlatformLog(entry)) {
      return;
    }
    const tenants = await this.system.tenant.findMany({
      where: { OR: [{ id: tx.tenantId }, { kind: 'platform' }] },
      select: { id: true, name: true, kind: true },
    });
    const platform = tenants.find(({ kind }) => kind === 'platform');
    const tenant = tenants.find(({ kind }) => kind !== 'platform');
    if (platform !== undefined && tenant !== undefined) {
      await asTenant(tx, platform.id, (home) => this.extendChain(home, platformCopy(entry, tenant)));
    }
  }

  private async extendChain(tx: TenantTx, entry: AuditEntry): Promise<void> {
    const client = clientOf(tx);
    const { tenantId } = tx;
    // Lock the head of the audit hash chain until commit, or two rows would claim the same predecessor.
    const [last = NO_ROWS] = await client.$queryRaw<AuditHead[]>`
      INSERT INTO audit_heads AS h (tenant_id, seq, hash) VALUES (${tenantId}::uuid, 0, decode(${NO_ROWS.hash}, 'hex'))
      ON CONFLICT (tenant_id) DO UPDATE SET seq = h.seq RETURNING h.seq::float8 AS seq, encode(h.hash, 'hex') AS hash`;
    const row: AuditFacts = {
      detail: {},
      ...entry,
      tenantId,
      seq: last.seq + 1,
      at: new Date().toISOString(),
    };
    const prevHash = Buffer.from(last.hash, 'hex');
    const hash = Buffer.from(chainHash(last.hash, row), 'hex');
    const detail = row.detail as Prisma.InputJsonObject;
    await client.auditEvent.create({ data: { ...row, id: newId(), detail, prevHash, hash } });
    await client.auditHead.update({ where: { tenantId }, data: { seq: row.seq, hash } });
  }
}
