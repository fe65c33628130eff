import { Injectable } from '@nestjs/common';
import type { DatabaseLoss } from '../../domain/backups/database-loss';
import type { Hold } from '../../domain/shared/hold';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { readDatabaseStanding } from '../../database/statements/read-database-standing';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { currentVerdict, IS_PLANNED, VERDICT_STATUS } from '../../database/statements/verdict-status';
import { restartNotices } from '../../database/statements/restart-notices';

/** Each value differs after a change, and means nothing else. */
export interface Revisions {
  readonly settings: string;
  readonly clusters?: string;
}

/** The installation's change freeze. All tenants read it; only the platform writes it. */
@Injectable()
export class FreezeRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async current(): Promise<Hold | undefined> {
    return (await this.prisma.platformFreeze.findFirst()) ?? undefined;
  }

  async databaseLoss(): Promise<DatabaseLoss | undefined> {
    return (await readDatabaseStanding(this.prisma)).loss;
  }

  async settingsRevision(): Promise<string> {
    const [row] = await this.prisma.$queryRaw<[{ revision: string }]>`
      SELECT (last_value + is_called::int)::text AS revision FROM settings_revision_seq`;
    return row.revision;
  }

  async clustersRevision(): Promise<string> {
    const [row] = await this.prisma.$queryRaw<[{ revision: string }]>`
      SELECT coalesce(sum(hashtext(concat(id, ${VERDICT_STATUS}, ${IS_PLANNED}))), 0)::text AS revision
      FROM (SELECT id, ${currentVerdict()} AS verdict FROM clusters OFFSET 0) clusters`;
    return row.revision;
  }

  /** Starts a freeze, replacing any existing one. */
  async set(tx: TenantTx, { by, at, reason }: Hold): Promise<void> {
    const { tenantId } = tx;
    const data = { by, at, reason };
    await clientOf(tx).platformFreeze.upsert({
      where: { tenantId },
      create: { tenantId, ...data },
      update: data,
    });
  }

  /** Call it before the freeze ends. It writes the clusters of all tenants, so it cannot be part of that transaction. */
  async restartNotices(): Promise<void> {
    if ((await this.current()) !== undefined) {
      await restartNotices(this.prisma);
    }
  }

  /** Ends the freeze. Returns false if there was none. */
  async end(tx: TenantTx): Promise<boolean> {
    return (await clientOf(tx).platformFreeze.deleteMany()).count > 0;
  }
}
