import { Injectable } from '@nestjs/common';
import { expiriesUnder, type ExpirySchedule } from '../../domain/backups/forecast-expiries';
import type { ExportedCluster } from '../../domain/exports/export-patches';
import { WANTED_SECONDS } from '../../database/statements/wanted-seconds';
import { backupRequestTime } from '../../domain/backups/request-time';
import { askForBackup } from '../../database/statements/write-restore';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { isUuid } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../../database/tenant-unit-of-work';

/** A backup. Its cluster may have been deleted. */
export interface BackupRow {
  readonly id: string;
  readonly clusterId: string;
  readonly clusterName: string;
  /** Whether the backup is of a managed control plane. */
  readonly managed: boolean;
  readonly takenAt: Date;
  readonly reason: string;
  readonly snapshotBytes: bigint;
  readonly storedBytes: bigint;
  readonly sha256: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly verifiedAt: Date | null;
  readonly drilledAt: Date | null;
  readonly drilledKeys: number | null;
  readonly drilledRevision: bigint | null;
  readonly broken: string | null;
  readonly abandoned: boolean;
}

interface BackedUpCluster {
  readonly id: string;
  readonly name: string;
  readonly backup: { readonly newest?: { readonly takenAt: string } } | null;
}

export interface ListedBackup extends BackupRow {
  /** Another cluster can have its name by now. */
  readonly clusterDeleted: boolean;
  /** The size of its cluster's managed control plane, now or at the deletion. */
  readonly controlPlaneSize: string | null;
  /** Null while no scheduled backup will displace it. */
  readonly expiresAt: Date | null;
}

/** Numbers of clusters with good, broken and missing backups on one day. */
export interface BackupDay {
  /** A UTC date, such as 2026-12-17. */
  readonly day: string;
  readonly good: number;
  readonly broken: number;
  readonly missing: number;
  /** Names of some clusters with broken or missing backups. */
  readonly without: readonly string[];
}

export interface BackupSummary {
  /** One entry per day without gaps, oldest first. */
  readonly days: readonly BackupDay[];
  /** The latest test-restored backup. */
  readonly lastDrilled: ListedBackup | undefined;
}

export interface NewDownload {
  readonly id: string;
  readonly backupId: string;
  readonly tokenId: string;
  readonly secretId: string;
  readonly hash: Uint8Array<ArrayBuffer>;
  readonly expiresAt: Date;
}

/** How many days the backup history shows: as many as the default retention keeps daily backups for. */
const DAYS_SHOWN = 14;

interface Schedule extends ExpirySchedule {
  readonly clusterId: string;
  /** All of the cluster's backups. One JSON value is decoded many times faster than as many rows. */
  readonly kept: readonly (readonly [id: string, takenAtMs: number, reason: string])[];
}

@Injectable()
export class BackupRepository {
  /** Lists backups, newest first. */
  async list(
    tx: TenantTx,
    { cluster }: { readonly cluster?: string | undefined },
    { size, after }: PageRequest,
  ): Promise<Page<ListedBackup>> {
    const rows = await clientOf(tx).etcdBackup.findMany({
      where: { retiredAt: null, ...(cluster !== undefined && { clusterName: cluster }) },
      orderBy: [{ takenAt: 'desc' }, { id: 'desc' }],
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    return cutPage(await this.withExpiry(tx, rows), size, (row) => [row.id]);
  }

  async find(tx: TenantTx, id: string): Promise<BackupRow | undefined> {
    const where = { id, retiredAt: null };
    return isUuid(id) ? ((await clientOf(tx).etcdBackup.findFirst({ where })) ?? undefined) : undefined;
  }

  /** Undefined for a cluster that was deleted by a release that did not keep its spec. */
  async clusterOf(tx: TenantTx, { clusterId }: BackupRow): Promise<ExportedCluster | undefined> {
    const { cluster, backupSchedule } = clientOf(tx);
    const found: unknown =
      (await cluster.findUnique({
        where: { id: clusterId },
        select: { spec: true, createdWithTalos: true },
      })) ?? (await backupSchedule.findUnique({ where: { clusterId } }))?.deletedCluster;
    return (found ?? undefined) as ExportedCluster | undefined;
  }

  /** Summarizes the backups of clusters that still exist. */
  async summarize(tx: TenantTx, cluster: string | undefined, now: Date): Promise<BackupSummary> {
    const lastDrilled = await clientOf(tx).etcdBackup.findFirst({
      where: {
        retiredAt: null,
        drilledAt: { not: null },
        ...(cluster !== undefined && { clusterName: cluster }),
      },
      orderBy: { drilledAt: 'desc' },
    });
    const [listed] = await this.withExpiry(tx, lastDrilled === null ? [] : [lastDrilled]);
    return { days: await this.listDays(tx, cluster, now), lastDrilled: listed };
  }

  private async withExpiry(tx: TenantTx, rows: readonly BackupRow[]): Promise<ListedBackup[]> {
    if (rows.length === 0) {
      return [];
    }
    const clusterIds = [...new Set(rows.map(({ clusterId }) => clusterId))];
    const schedules = await clientOf(tx).$queryRaw<Schedule[]>`
      SELECT s.cluster_id::text AS "clusterId", s.due_at AS "dueAt", s.orphaned_at AS "orphanedAt", w.wanted,
             (c.backup ->> 'minIntervalSeconds')::int AS "minSeconds",
             (SELECT coalesce(json_agg(json_build_array(b.id, floor(extract(epoch FROM b.taken_at) * 1000), b.reason)), '[]')
              FROM etcd_backups b WHERE b.cluster_id = s.cluster_id AND b.retired_at IS NULL) AS kept
      FROM backup_schedules s LEFT JOIN clusters c ON c.id = s.cluster_id LEFT JOIN LATERAL (${WANTED_SECONDS}) w ON true
      WHERE s.cluster_id = ANY (${clusterIds}::uuid[])`;
    const expiries = new Map(
      schedules.map(({ clusterId, kept, ...schedule }) => {
        const backups = kept.map(([id, ms, reason]) => ({ id, takenAt: new Date(ms), reason }));
        return [clusterId, expiriesUnder(schedule, backups)];
      }),
    );
    const clusters = await clientOf(tx).$queryRaw<{ id: string; exists: boolean; size: string | null }[]>`
      SELECT wanted.id::text, c.id IS NOT NULL AS exists,
             coalesce(c.spec, s.deleted_cluster -> 'spec') #>> '{controlPlane,source,size}' AS size
      FROM unnest(${clusterIds}::uuid[]) wanted (id)
      LEFT JOIN clusters c ON c.id = wanted.id LEFT JOIN backup_schedules s ON s.cluster_id = wanted.id`;
    const byId = new Map(clusters.map((cluster) => [cluster.id, cluster]));
    return rows.map((row) => ({
      ...row,
      clusterDeleted: byId.get(row.clusterId)?.exists !== true,
      controlPlaneSize: row.managed ? (byId.get(row.clusterId)?.size ?? null) : null,
      expiresAt: expiries.get(row.clusterId)?.get(row.id) ?? null,
    }));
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

  /** Schedules a backup of the cluster for now. @returns the time of the request, which no earlier backup has reached. */
  async ask(tx: TenantTx, { id, name, backup }: BackedUpCluster, now: Date): Promise<Date> {
    const at = backupRequestTime(now, backup?.newest && new Date(backup.newest.takenAt));
    await askForBackup(clientOf(tx), { id, name, tenantId: tx.tenantId }, 'request', at);
    return at;
  }

  /** Stores a download link, and deletes the tenant's expired ones. */
  async addDownload(tx: TenantTx, download: NewDownload, at: Date): Promise<void> {
    const downloads = clientOf(tx).backupDownload;
    await downloads.deleteMany({ where: { expiresAt: { lt: at } } });
    await downloads.create({ data: { ...download, tenantId: tx.tenantId }, select: { id: true } });
  }

  /** Returns a link's backup; undefined if the link is used or expired. */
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
