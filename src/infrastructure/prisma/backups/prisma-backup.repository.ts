import {
  BackupRepository,
  type BackupDay,
  type BackupRow,
  type BackupSummary,
  type NewDownload,
} from '../../../modules/backups/backup.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { isUuid } from '../../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { clientOf } from '../prisma-tenant-unit-of-work';
import { askForBackup } from './write-restore';

/** How many days the backup history shows: as many as the default retention keeps daily backups for. */
const DAYS_SHOWN = 14;

export class PrismaBackupRepository extends BackupRepository {
  async list(
    tx: TenantTx,
    { cluster }: { readonly cluster?: string | undefined },
    { size, after }: PageRequest,
  ): Promise<Page<BackupRow>> {
    const rows = await clientOf(tx).etcdBackup.findMany({
      where: { retiredAt: null, ...(cluster !== undefined && { clusterName: cluster }) },
      orderBy: [{ takenAt: 'desc' }, { id: 'desc' }],
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    return cutPage(rows, size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<BackupRow | undefined> {
    const where = { id, retiredAt: null };
    return isUuid(id) ? ((await clientOf(tx).etcdBackup.findFirst({ where })) ?? undefined) : undefined;
  }

  async summarize(tx: TenantTx, cluster: string | undefined, now: Date): Promise<BackupSummary> {
    const lastDrilled = await clientOf(tx).etcdBackup.findFirst({
      where: {
        retiredAt: null,
        drilledAt: { not: null },
        ...(cluster !== undefined && { clusterName: cluster }),
      },
      orderBy: { drilledAt: 'desc' },
    });
    return { days: await this.listDays(tx, cluster, now), lastDrilled: lastDrilled ?? undefined };
  }

  /** A cluster that existed for a whole past day is expected to have a backup from that day. */
  private listDays(tx: TenantTx, cluster: string | undefined, now: Date): Promise<BackupDay[]> {
    const today = now.toISOString().slice(0, 10);
    return clientOf(tx).$queryRaw<BackupDay[]>`
      WITH days AS (SELECT ${today}::date - back AS day FROM generate_series(0, ${DAYS_SHOWN - 1}::int) back),
      kept AS (
        SELECT cluster_id, taken_at::date AS day, bool_or(broken IS NULL) AS good
        FROM etcd_backups WHERE retired_at IS NULL AND taken_at >= ${today}::date - ${DAYS_SHOWN}::int
        GROUP BY 1, 2
      ),
      turns AS (
        SELECT d.day, c.name, k.good FROM days d CROSS JOIN clusters c
        LEFT JOIN kept k ON k.cluster_id = c.id AND k.day = d.day
        WHERE (${cluster ?? null}::text IS NULL OR c.name = ${cluster ?? null})
          AND (k.good IS NOT NULL OR (d.day < ${today}::date AND c.bootstrapped_at < d.day
                                      AND (c.spec #>> '{features,backupIntervalSeconds}')::int > 0))
      )
      SELECT d.day::text, count(*) FILTER (WHERE t.good)::int AS good,
             count(*) FILTER (WHERE NOT t.good)::int AS broken,
             count(t.name) FILTER (WHERE t.good IS NULL)::int AS missing,
             (coalesce(array_agg(t.name ORDER BY t.name) FILTER (WHERE t.good IS NOT TRUE AND t.name IS NOT NULL), '{}'))[1:10]
             AS without
      FROM days d LEFT JOIN turns t USING (day) GROUP BY d.day ORDER BY d.day`;
  }

  ask(tx: TenantTx, { id, name }: { readonly id: string; readonly name: string }, at: Date): Promise<void> {
    return askForBackup(clientOf(tx), { id, name, tenantId: tx.tenantId }, 'request', at);
  }

  async addDownload(tx: TenantTx, download: NewDownload, at: Date): Promise<void> {
    const downloads = clientOf(tx).backupDownload;
    await downloads.deleteMany({ where: { expiresAt: { lt: at } } });
    await downloads.create({ data: { ...download, tenantId: tx.tenantId }, select: { id: true } });
  }

  async followDownload(
    tx: TenantTx,
    hash: Uint8Array<ArrayBuffer>,
    at: Date,
  ): Promise<BackupRow | undefined> {
    const downloads = clientOf(tx).backupDownload;
    const found = await downloads.findFirst({ where: { hash, expiresAt: { gt: at } } });
    // A download link works once: of two concurrent downloads, only the one that deletes its row gets it.
    const { count } = await downloads.deleteMany({ where: { hash } });
    return found !== null && count === 1 ? this.find(tx, found.backupId) : undefined;
  }
}
