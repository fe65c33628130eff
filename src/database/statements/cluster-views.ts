/** The parts of a cluster's row that differ from their stored records. */
import { readColumn, given, readNullable } from './json-columns';
import {
  MaintenanceRecord,
  platformVersionsOf,
  carriedConfigOf,
  hasOpenTenantChange,
} from '../../domain/maintenance/maintenance-record';
import { BlockedDrain } from '../../domain/planner/model/stored/rollout';
import { BackupStatus, type BackupView } from '../../domain/planner/model/stored/backups';
import { CaRotation, type CaRotationView } from '../../domain/planner/model/stored/secrets';
import type { ClusterRecords } from './read-cluster-records';
import type { MaintenanceView } from '../../domain/planner/model/cluster-view';

type ClusterRecord = ClusterRecords['cluster'];

const timeOf = (stored: string | undefined): Date | undefined =>
  stored === undefined ? undefined : new Date(stored);

export function maintenanceOf(row: ClusterRecord): MaintenanceView {
  const record = readColumn(row, 'maintenance', MaintenanceRecord);
  return {
    requested: row.requestedChanges,
    settled: row.settledChanges,
    platformVersions: platformVersionsOf(record),
    ...given('carried', carriedConfigOf(record, row.settledChanges)),
    ...(hasOpenTenantChange(record, row.settledChanges) && { hasTenantChange: true }),
    ...given('requestedAt', row.changesRequestedAt),
    ...given('reachedTalos', row.reachedTalos),
    ...given('provenTalos', row.provenTalos ?? row.reachedTalos),
    ...given('patchedAt', timeOf(record.patchedAt)),
    ...given('talosChosenAt', timeOf(record.talosChosenAt)),
    ...given('upgradedAt', timeOf(record.upgradedAt)),
    ...given('startedAt', timeOf(record.startedAt)),
    ...given('budgetsOverriddenAt', timeOf(record.budgetsOverriddenAt)),
    ...given('blockedDrain', readNullable(row, 'blockedDrain', BlockedDrain)),
  };
}

export function backupOf(row: { readonly backup: unknown }): BackupView {
  const status = readNullable(row, 'backup', BackupStatus);
  return { ...status, failures: status?.failures ?? 0 };
}

/** `revision` is the current revision of the cluster's secrets. */
export function caRotationOf(row: ClusterRecord, revision: number): CaRotationView | undefined {
  const stored = readNullable(row, 'caRotation', CaRotation);
  if (stored === undefined) {
    return undefined;
  }
  const { toRevision, ...rotation } = stored;
  return { ...rotation, ...(toRevision !== undefined && { turnsLeft: Math.max(0, toRevision - revision) }) };
}
