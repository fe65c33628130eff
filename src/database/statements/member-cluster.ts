/** Reads the clusters of a rollout. It selects stored records and judges nothing, because the planner's report does. */
import type { MaintenanceWindow } from '../../domain/clusters/maintenance-window';
import { orderOf, type UpgradeOrder } from '../../domain/clusters/upgrade-order';
import type { MemberCluster } from '../../domain/fleet-upgrades/fleet-member';
import { MaintenanceRecord } from '../../domain/maintenance/maintenance-record';
import { holdForOperators } from '../../domain/operator-view/holds';
import { ChangeReport } from '../../domain/planner/model/change-report';
import { StoredMove } from '../../domain/planner/model/move-view';
import { BackupStatus } from '../../domain/planner/model/stored/backups';
import { UpgradeHold } from '../../domain/planner/model/stored/rollout';
import { NOT_PROBED, StoredVerdict } from '../../domain/planner/model/verdict';
import { describeHold } from '../../domain/planner/observe/changes/upgrade-hold';
import { Hold } from '../../domain/shared/hold';
import { Prisma, type Cluster, type FleetUpgradeCluster } from '../../generated/prisma/client';
import { IS_EXPOSED } from './exposed-clusters';
import { readNullable } from './json-columns';

type Records = 'changeReport' | 'verdict' | 'pause' | 'upgradeHold' | 'maintenance' | 'move' | 'backup';

export interface MemberClusterRow
  extends
    Pick<Cluster, Records | 'generation' | 'platformConfigId' | 'deleteRequestedAt' | 'restore' | 'recovery'>,
    Pick<FleetUpgradeCluster, 'begunAt' | 'begunGeneration' | 'noticeUntil'>,
    Pick<MemberCluster, 'talosVersion' | 'kubernetesVersion' | 'providers' | 'isExposed' | 'hasLifetime'> {
  readonly clusterState: string;
  /** No recent probe confirms the cluster's status. */
  readonly isStale: boolean;
  readonly window: MaintenanceWindow | null;
  readonly upgradeOrder: UpgradeOrder | null;
  readonly restoreCancelledAt: Date | null;
}

const PROVIDERS = Prisma.sql`
  ARRAY(SELECT p.name FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
        JOIN providers p ON p.id = rs.provider_id OR p.id IN (
          SELECT provider_id FROM machine_requests WHERE tenant_id = rs.tenant_id AND request_set_id = rs.id AND abandoned_at IS NULL)
        WHERE s.tenant_id = c.tenant_id AND s.cluster_id = c.id AND s.source_kind = 'managed')`;

const RESTORE_CANCELLED_AT = Prisma.sql`
  SELECT max(o.finished_at) FROM operations o
  WHERE o.tenant_id = c.tenant_id AND o.cluster_id = c.id AND o.error ->> 'code' = 'RESTORE_CANCELLED'`;

/** The columns of `MemberClusterRow`, for the cluster `c` of the member `m`. */
export const MEMBER_CLUSTER = Prisma.sql`
  c.state AS "clusterState", c.generation, c.platform_config_id AS "platformConfigId", c.change_report AS "changeReport",
  verdict_is_stale(c.id) AS "isStale", c.verdict, c.delete_requested_at AS "deleteRequestedAt", c.pause,
  c.upgrade_hold AS "upgradeHold", c.recovery, c.restore, c.maintenance, c.move, c.backup, ${IS_EXPOSED} AS "isExposed",
  c.spec ->> 'talosVersion' AS "talosVersion", c.spec ->> 'kubernetesVersion' AS "kubernetesVersion",
  c.spec ->> 'upgradeOrder' AS "upgradeOrder", c.expires_at IS NOT NULL AS "hasLifetime",
  c.spec -> 'maintenanceWindow' AS "window", m.begun_at AS "begunAt", m.begun_generation AS "begunGeneration",
  m.notice_until AS "noticeUntil", CASE WHEN m.state IN ('Waiting', 'Upgrading') THEN ${PROVIDERS} ELSE '{}' END AS providers,
  CASE WHEN c.verdict ->> 'status' <> 'available' THEN (${RESTORE_CANCELLED_AT}) END AS "restoreCancelledAt"`;

export function memberCluster(row: MemberClusterRow): MemberCluster {
  const { talosVersion, kubernetesVersion, providers, isExposed, hasLifetime, generation } = row;
  const {
    talosReturns = [],
    postponedUntil,
    releasedAt,
  } = readNullable(row, 'maintenance', MaintenanceRecord) ?? {};
  const { newest, lastRestore } = readNullable(row, 'backup', BackupStatus) ?? {};
  return {
    talosVersion,
    kubernetesVersion,
    state: row.clusterState,
    isDeleting: row.deleteRequestedAt !== null,
    report: currentReport(row),
    held: describePause(row),
    verdict: readNullable(row, 'verdict', StoredVerdict) ?? NOT_PROBED,
    timing: { window: row.window ?? undefined, postponedUntil, noticeUntil: row.noticeUntil?.toISOString() },
    order: orderOf(row),
    hasLifetime,
    releasedAt,
    begunAt: row.begunAt ?? undefined,
    hasChanged: generation > (row.begunGeneration ?? generation),
    talosReturns,
    move: readNullable(row, 'move', StoredMove),
    providers,
    isExposed,
    isRestoring: row.restore !== null,
    newestBackupId: newest?.id,
    lastRestore,
    restoreCancelledAt: row.restoreCancelledAt ?? undefined,
  };
}

function currentReport(row: MemberClusterRow): ChangeReport | undefined {
  const report = readNullable(row, 'changeReport', ChangeReport);
  const isCurrent =
    report?.generation === row.generation &&
    report.state === row.clusterState &&
    (report.platformConfigId ?? null) === row.platformConfigId;
  return isCurrent && !row.isStale ? report : undefined;
}

/** A rollout treats a cluster that is on hold after a platform restore as paused. Operators read the text. */
function describePause(row: MemberClusterRow): string | undefined {
  if (row.recovery !== null) {
    return 'on hold after a platform restore';
  }
  const pause = readNullable(row, 'pause', Hold);
  const hold = pause
    ? ({ kind: 'paused', ...pause } as const)
    : readNullable(row, 'upgradeHold', UpgradeHold);
  return hold?.kind === 'paused' ? describeHold(holdForOperators(hold)) : undefined;
}
