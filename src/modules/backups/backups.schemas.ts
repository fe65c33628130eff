import { z } from 'zod';
import { nameFilter } from '../../platform/http/filters';
import { Count, optionalTimeOf, PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { API_PREFIX, declareRoute, type ResponseOf } from '../../platform/http/route';
import type { BackupRow, BackupSummary, ListedBackup } from './backup.repository';
import type { BackupDownload } from './backup-links';

const Bytes = z.int().min(0);

export const BackupView = z
  .strictObject({
    id: z.string(),
    cluster: z.string().describe('Cluster name at backup time.'),
    clusterId: z.string(),
    clusterDeleted: z.boolean().describe('Its cluster is gone, and another one may have the name.'),
    managed: z.boolean().describe('Backups of managed control planes can be downloaded only in an export.'),
    controlPlaneSize: z
      .string()
      .nullable()
      .describe(
        "The size of its cluster's managed control plane, now or at the deletion. Null if it is self-hosted or unknown.",
      ),
    takenAt: Time.describe('The backup contains all etcd writes before this time.'),
    reason: z
      .string()
      .describe('schedule, request, upgrade, minor-upgrade, deletion or restore (taken before one)'),
    snapshotBytes: Bytes,
    storedBytes: Bytes.describe('Compressed and encrypted.'),
    sha256: z.string().describe('SHA-256 of the snapshot.'),
    talosVersion: z.string(),
    kubernetesVersion: z.string(),
    verifiedAt: Time.nullable().describe('When the stored backup was last read back and found intact.'),
    drilledAt: Time.nullable().describe(
      'When the backup was test-restored into etcd. Only a sample is tested.',
    ),
    drilledKeys: Count.nullable().describe('Number of keys in the test restore.'),
    drilledRevision: z.int().min(0).nullable().describe('Revision of the last write.'),
    broken: z.string().nullable().describe('Why it cannot be restored.'),
    abandoned: z
      .boolean()
      .describe('A restore discarded writes that it holds. It is restored only on request.'),
    expiresAt: Time.nullable().describe(
      'An estimate of when it is deleted. Any unscheduled backup, or another interval, moves it either way. Null without a schedule.',
    ),
  })
  .meta({ id: 'Backup' });

export function presentBackup(row: ListedBackup): z.output<typeof BackupView> {
  const { id, clusterId, clusterName, managed, reason, sha256, talosVersion, kubernetesVersion, broken } =
    row;
  return {
    id,
    cluster: clusterName,
    clusterId,
    clusterDeleted: row.clusterDeleted,
    managed,
    controlPlaneSize: row.controlPlaneSize,
    takenAt: timeOf(row.takenAt),
    reason,
    sha256,
    snapshotBytes: Number(row.snapshotBytes),
    storedBytes: Number(row.storedBytes),
    talosVersion,
    kubernetesVersion,
    verifiedAt: optionalTimeOf(row.verifiedAt),
    broken,
    abandoned: row.abandoned,
    expiresAt: optionalTimeOf(row.expiresAt),
    drilledAt: optionalTimeOf(row.drilledAt),
    drilledKeys: row.drilledKeys,
    drilledRevision: row.drilledRevision === null ? null : Number(row.drilledRevision),
  };
}

export const listBackups = declareRoute({
  id: 'listBackups',
  method: 'GET',
  path: 'tenants/{tenant}/backups',
  tag: 'Backups',
  summary: 'Lists etcd backups, newest first, including those of deleted clusters',
  access: { resource: 'backup', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({ ...PageQuery, cluster: nameFilter('backup-cluster') }),
  response: pageOf(BackupView),
});

export const summarizeBackups = declareRoute({
  id: 'summarizeBackups',
  method: 'GET',
  path: 'tenants/{tenant}/backups:summary',
  tag: 'Backups',
  summary: 'Shows daily backup coverage for the last 14 days and the latest test restore',
  access: { resource: 'backup', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({ cluster: nameFilter('backup-cluster') }),
  response: z
    .strictObject({
      days: z
        .array(
          z.strictObject({
            day: z.iso.date(),
            good: Count.describe('Clusters with a backup of that day.'),
            broken: Count.describe('Clusters whose backups from that day cannot be restored.'),
            missing: Count.describe('Clusters that were due for a backup but have none.'),
            without: z
              .array(z.string())
              .describe('Names of up to ten clusters with broken or missing backups.'),
          }),
        )
        .describe('In UTC, today last.'),
      lastDrilled: BackupView.nullable(),
    })
    .meta({ id: 'BackupSummary' }),
});

export const presentSummary = ({
  days,
  lastDrilled,
}: BackupSummary): ResponseOf<typeof summarizeBackups> => ({
  days: days.map((day) => ({ ...day, without: [...day.without] })),
  lastDrilled: lastDrilled === undefined ? null : presentBackup(lastDrilled),
});

export const createBackupDownload = declareRoute({
  id: 'createBackupDownload',
  method: 'POST',
  path: 'tenants/{tenant}/backups/{backup}:download',
  tag: 'Backups',
  summary: 'Creates a single-use snapshot download link, valid for five minutes',
  description: 'Not available for backups of managed control planes, which can only be exported.',
  access: { resource: 'backup', verb: 'download' },
  params: z.strictObject({ tenant: PathName, backup: PathName }),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      url: z.string().describe('Requires no token. Keep it secret.'),
      expiresAt: Time,
      fileName: z.string(),
      bytes: Bytes,
      sha256: z.string().describe('SHA-256 of the file.'),
    })
    .meta({ id: 'BackupDownload' }),
});

export const followBackupDownload = declareRoute({
  id: 'followBackupDownload',
  method: 'GET',
  path: 'backup-downloads/{code}',
  tag: 'Backups',
  summary: 'Downloads a snapshot through a single-use link',
  description: 'The snapshot is verified while streaming. The download is aborted if it is corrupt.',
  access: 'public',
  params: z.strictObject({ code: PathName }),
  contentType: 'application/octet-stream',
  response: z.string().meta({ format: 'binary' }),
});

/** Builds a file name such as `shop-20261217T080000Z.db`. */
export const fileNameOf = ({ clusterName, takenAt }: BackupRow): string =>
  `${clusterName}-${timeOf(takenAt).replace(/[-:]|\.\d+/g, '')}.db`;

export function presentDownload(
  { code, expiresAt, backup }: BackupDownload,
  publicUrl: string,
): ResponseOf<typeof createBackupDownload> {
  return {
    url: new URL(`/${API_PREFIX}/backup-downloads/${code}`, publicUrl).href,
    expiresAt: timeOf(expiresAt),
    fileName: fileNameOf(backup),
    bytes: Number(backup.snapshotBytes),
    sha256: backup.sha256,
  };
}
