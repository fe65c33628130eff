import { queryOptions } from '@tanstack/react-query';
import { unwrap, api, type Schemas } from './client';
import { pagedQuery } from './paging';

export type Backup = Schemas['Backup'];

/** A new backup updates its cluster, so these are the keys that a cluster's watch event invalidates. */
const keyOf = (tenant: string, cluster: string | undefined): string[] =>
  cluster === undefined ? [tenant, 'ClusterSummary'] : [tenant, 'OfCluster', cluster];

export const backupsQuery = (tenant: string, cluster?: string) =>
  pagedQuery([...keyOf(tenant, cluster), 'backups'], (page, signal) =>
    api.GET('/api/v1/tenants/{tenant}/backups', {
      params: { path: { tenant }, query: { ...page, cluster } },
      signal,
    }),
  );

export type BackupDay = Schemas['BackupSummary']['days'][number];

export const backupSummaryQuery = (tenant: string, cluster?: string) =>
  queryOptions({
    queryKey: [...keyOf(tenant, cluster), 'backup-summary'],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/backups:summary', {
          params: { path: { tenant }, query: { ...(cluster && { cluster }) } },
          signal,
        }),
      ),
  });

export const bucketQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'BackupBucket'],
    queryFn: ({ signal }) =>
      unwrap(api.GET('/api/v1/tenants/{tenant}/backup-bucket', { params: { path: { tenant } }, signal })),
  });

/** Backup fields that a restored cluster inherits. */
export const ORIGIN = ['id', 'clusterId', 'talosVersion', 'kubernetesVersion'] as const;
export type Origin = Pick<Backup, (typeof ORIGIN)[number]>;

export const RESTORE_PARAMS = [...ORIGIN, 'size'] as const;

/** URL of the page that restores the backup to a new cluster. */
export function newClusterFrom(tenant: string, backup: Backup): string {
  const query = new URLSearchParams([['template', 'restore'], ...ORIGIN.map((name) => [name, backup[name]])]);
  if (backup.controlPlaneSize !== null) {
    query.set('size', backup.controlPlaneSize);
  }
  return `/t/${tenant}/new-cluster?${query.toString()}`;
}
