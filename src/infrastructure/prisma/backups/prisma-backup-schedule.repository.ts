import { Prisma } from '../../../generated/prisma/client';
import {
  defaultSecondsFor,
  describeLengthening,
  effectiveBackupSeconds,
  wantedBackupSeconds,
} from '../../../domain/clusters/backup-interval';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { backupVersions } from '../../../domain/backups/backup-versions';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { KEPT_AFTER_DELETION_MS } from '../../../domain/backups/retain-backups';
import { FIRST_READ_MS } from '../../../domain/backups/schedule-inspection';
import type { TransferProgress } from '../../../domain/backups/transfer-progress';
import { formatTime } from '../../../domain/shared/format-time';
import { DAY_MS } from '../../../domain/shared/units';
import { newId } from '../../../platform/ids';
import type { BackupName } from '../../../reconcile/backup/backup-archive';
import {
  BackupScheduleRepository,
  type BackupReason,
  type BackupTask,
  type DueSchedule,
  type FailedBackup,
  type StoredBackup,
  type TakenBackup,
} from '../../../reconcile/backup/backup-schedule.repository';
import type { DrilledContent, SkippedDrill } from '../../../reconcile/ports/restore-drill';
import {
  GOOD_BACKUP as GOOD,
  mergeBackupStatus,
  recountNewest,
  showTransfer,
} from '../../../database/statements/backup-status';
import { announceBackup } from './announce-backup';
import { ChangedRows } from './changed-rows';
import { keepSchedules } from './keep-schedules';
import { recordDrill } from './record-drill';
import { recordUndeleted } from './record-undeleted';
import { readColumn } from '../../../database/statements/json-columns';
import { recordEvent } from '../../../database/statements/write-cluster-state';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { clusterChanged, writeOutbox } from '../../../database/statements/write-outbox';
import type { MachineKubernetes } from '../../../domain/planner/model/stored/machine-upgrade';
import { backupOf } from '../../../database/statements/cluster-views';
import { MachineHistory } from '../../../domain/machines/machine-history';
import { survivorOf } from '../../../domain/planner/observe/etcd/backup-survivor';
import type { EventDraft } from '../../../domain/shared/event-draft';

type Tx = Prisma.TransactionClient;

/** The most due backups listed per tenant, so that one tenant cannot fill a batch. */
const SEEN_PER_TENANT = 8;
const BATCH = 100;
/** The number of consecutive failed backups that raises a warning event. */
const WARN_AFTER_FAILURES = 2;

const STORED = Prisma.sql`id::text, cluster_id::text AS "clusterId", tenant_id::text AS "tenantId", taken_at AS "takenAt", sha256`;

/** Matches rows of `etcd_backups` that are in the platform's store. */
const IN_PLATFORM_STORE = Prisma.sql`NOT EXISTS (SELECT FROM backup_places p WHERE p.backup_id = id)`;

/** Matches clusters with an unfinished restore, whose backup and its encryption key must be kept. */
const RESTORES = Prisma.sql`SELECT FROM clusters c WHERE c.restore IS NOT NULL AND c.restore`;

export class PrismaBackupScheduleRepository extends BackupScheduleRepository {
  private readonly changedRows = new ChangedRows();

  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  keepSchedules(now: Date): Promise<void> {
    return keepSchedules(this.prisma, this.changedRows, now);
  }

  /** Lists due backups in two batches, for tenant buckets and the platform's store, so that neither starves the other. */
  listDue(now: Date): Promise<DueSchedule[]> {
    return this.prisma.$queryRaw<DueSchedule[]>`
      SELECT "clusterId", "tenantId", "dueAt", external, "isAwaited" FROM (
        SELECT due.*, row_number() OVER (PARTITION BY external ORDER BY turn, "dueAt") AS place FROM (
          SELECT s.cluster_id AS "clusterId", s.tenant_id AS "tenantId", s.due_at AS "dueAt", a.external, a."isAwaited",
                 row_number() OVER (PARTITION BY s.tenant_id, a.external ORDER BY a."isAwaited" DESC, s.due_at) AS turn
          FROM backup_schedules s JOIN clusters c ON c.id = s.cluster_id
          CROSS JOIN LATERAL (SELECT
            EXISTS (SELECT FROM backup_buckets b WHERE b.tenant_id = c.tenant_id AND b.left_at IS NULL)
            AND NOT EXISTS (SELECT FROM machine_sets m
                            WHERE m.cluster_id = c.id AND m.role = 'control-plane' AND m.source_kind = 'managed')
            AS external, s.reason IN ('restore', 'deletion') AS "isAwaited") a
          WHERE s.due_at <= ${now} AND (s.claimed_until IS NULL OR s.claimed_until < ${now})
            AND c.bootstrapped_at IS NOT NULL
        ) due WHERE turn <= ${SEEN_PER_TENANT}
      ) placed WHERE place <= ${BATCH} ORDER BY place`;
  }

  async claim(clusterId: string, now: Date, until: Date): Promise<BackupTask | undefined> {
    const claim = newId();
    const { count } = await this.prisma.backupSchedule.updateMany({
      where: {
        clusterId,
        dueAt: { lte: now },
        OR: [{ claimedUntil: null }, { claimedUntil: { lt: now } }],
      },
      data: { claimedBy: claim, claimedUntil: until, startedAt: now },
    });
    if (count === 0) {
      return undefined;
    }
    const cluster = await this.prisma.cluster.findUnique({ where: { id: clusterId } });
    // A restore may have begun since the backup was listed as due. Its end requests another.
    if (!cluster?.bootstrappedAt) {
      const free = { claimedBy: null, claimedUntil: null };
      await this.prisma.backupSchedule.updateMany({ where: { clusterId, claimedBy: claim }, data: free });
      return undefined;
    }
    const schedule = await this.prisma.backupSchedule.findUniqueOrThrow({ where: { clusterId } });
    const sets = await this.prisma.machineSet.findMany({ where: { clusterId, role: 'control-plane' } });
    const machines = await this.prisma.machine.findMany({
      where: { clusterId, machineSetId: { in: sets.map(({ id }) => id) } },
    });
    const spec = cluster.spec as unknown as ClusterSpec;
    const history = backupOf(cluster);
    return {
      clusterId,
      tenantId: cluster.tenantId,
      clusterName: cluster.name,
      managed: sets.some(({ sourceKind }) => sourceKind === 'managed'),
      claim,
      reason: schedule.reason as BackupReason,
      failures: schedule.failures,
      wantedSeconds: wantedBackupSeconds(spec, history),
      minIntervalSeconds: history.minIntervalSeconds ?? 0,
      ...backupVersions(
        spec,
        machines.map(({ facts, kubernetes, configAppliedAt }) => ({
          isBlank: kubernetes === null && configAppliedAt === null,
          talosVersion: (facts as unknown as MachineFacts).talosVersion,
          kubernetesVersion: (kubernetes as unknown as MachineKubernetes | null)?.versions.apiServer,
        })),
      ),
      machines: machines.map(
        ({ id, hostname, facts, history: stored, talosEndpoint, kubernetesEndpoint }) => ({
          hostname: hostname ?? id,
          isSurvivor: id === survivorOf(backupOf(cluster), now),
          facts: facts as unknown as MachineFacts,
          history: readColumn({ history: stored }, 'history', MachineHistory),
          talosEndpoint,
          kubernetesEndpoint,
        }),
      ),
    };
  }

  extend(task: BackupTask, claimedUntil: Date, transfer: TransferProgress): Promise<boolean> {
    return this.prisma.$transaction(async (tx) => {
      const { count } = await tx.backupSchedule.updateMany({ where: claimOf(task), data: { claimedUntil } });
      if (count > 0) {
        await showTransfer(tx, { id: task.clusterId, tenantId: task.tenantId }, { transfer });
      }
      return count > 0;
    });
  }

  async begin(task: BackupTask, pendingId: string): Promise<void> {
    await this.retireUnfinished(
      Prisma.sql`cluster_id = ${task.clusterId}::uuid AND claimed_by = ${task.claim}::uuid`,
      pendingId,
    );
  }

  succeed(task: BackupTask, backup: TakenBackup, dueAt: Date | undefined): Promise<boolean> {
    const { id, takenAt, verifiedAt, sha256, snapshotBytes, storedBytes, minIntervalSeconds } = backup;
    const { tenantId, clusterId, clusterName, managed, reason, talosVersion, kubernetesVersion } = task;
    return this.end(task, { dueAt: dueAt ?? null, failures: 0, lastError: null }, async (tx) => {
      await tx.etcdBackup.create({
        data: {
          id,
          tenantId,
          clusterId,
          clusterName,
          managed,
          takenAt,
          reason,
          verifiedAt,
          sha256,
          talosVersion,
          kubernetesVersion,
          readDueAt: new Date(verifiedAt.getTime() + FIRST_READ_MS),
          snapshotBytes: BigInt(snapshotBytes),
          storedBytes: BigInt(storedBytes),
        },
      });
      await mergeBackupStatus(tx, clusterId, {
        newest: { id, takenAt },
        verifiedAt,
        tookMs: verifiedAt.getTime() - takenAt.getTime(),
        failures: 0,
        lastFailure: null,
        transfer: null,
        minIntervalSeconds,
        defaultIntervalSeconds: defaultSecondsFor(snapshotBytes),
      });
      await announceBackup(tx, task, backup);
      await reportInterval(tx, task, minIntervalSeconds);
    });
  }

  async fail(task: BackupTask, { error, cause, failedAt, dueAt, failures }: FailedBackup): Promise<void> {
    await this.end(task, { dueAt, failures, lastError: error }, async (tx) => {
      await mergeBackupStatus(tx, task.clusterId, { failures, lastFailure: cause, failedAt, transfer: null });
      await writeOutbox(tx, task.tenantId, [clusterChanged(task.clusterId)]);
      if (failures === WARN_AFTER_FAILURES && cause !== undefined) {
        const message = `the etcd backup failed ${WARN_AFTER_FAILURES} times in a row: ${cause.message}; retrying`;
        const cluster = { tenantId: task.tenantId, id: task.clusterId };
        await recordEvent(tx, cluster, { type: 'Warning', reason: 'BackupFailed', message });
      }
    });
  }

  /** Claims the backup that is most overdue for verification. */
  async claimReading(now: Date, again: Date): Promise<StoredBackup | undefined> {
    const [found] = await this.prisma.$queryRaw<StoredBackup[]>`
      UPDATE etcd_backups SET read_due_at = ${again} WHERE id = (
        SELECT id FROM etcd_backups WHERE read_due_at <= ${now} AND retired_at IS NULL AND ${IN_PLATFORM_STORE}
        ORDER BY read_due_at LIMIT 1 FOR UPDATE SKIP LOCKED
      ) RETURNING ${STORED}`;
    return found;
  }

  async endReading(backup: StoredBackup, at: Date, next: Date, broken?: string): Promise<void> {
    const { id, clusterId, tenantId, takenAt } = backup;
    await this.prisma.$transaction(async (tx) => {
      const before = await tx.etcdBackup.findUnique({ where: { id }, select: { broken: true } });
      const verified = broken === undefined ? { verifiedAt: at } : {};
      await tx.etcdBackup.updateMany({
        where: { id },
        data: { ...verified, readDueAt: next, broken: broken ?? null },
      });
      if (before !== null && before.broken !== (broken ?? null)) {
        await recountNewest(tx, clusterId);
        const message = `the backup from ${formatTime(takenAt)} ${broken === undefined ? 'can be read again' : `cannot be restored: ${broken}`}`;
        const [type, reason] =
          broken === undefined
            ? (['Normal', 'BackupWhole'] as const)
            : (['Warning', 'BackupBroken'] as const);
        await recordEvent(tx, { tenantId, id: clusterId }, { type, reason, message });
      }
    });
  }

  async claimDrill(now: Date, again: Date): Promise<StoredBackup | undefined> {
    const [found] = await this.prisma.$queryRaw<StoredBackup[]>`
      WITH turn AS (
        UPDATE backup_schedules SET drill_due_at = ${again} WHERE cluster_id = (
          SELECT cluster_id FROM backup_schedules s WHERE drill_due_at <= ${now} AND orphaned_at IS NULL
            AND EXISTS (SELECT FROM etcd_backups b WHERE b.cluster_id = s.cluster_id AND ${GOOD} AND ${IN_PLATFORM_STORE})
          ORDER BY drill_due_at LIMIT 1 FOR UPDATE SKIP LOCKED
        ) RETURNING cluster_id
      )
      SELECT ${STORED} FROM etcd_backups b WHERE b.cluster_id = (SELECT cluster_id FROM turn) AND ${GOOD} AND ${IN_PLATFORM_STORE}
      ORDER BY taken_at DESC LIMIT 1`;
    return found;
  }

  endDrill(
    backup: StoredBackup,
    at: Date,
    next: Date,
    result?: DrilledContent | SkippedDrill,
  ): Promise<void> {
    return this.prisma.$transaction((tx) => recordDrill(tx, backup, { at, next }, result));
  }

  listKept(clusterId: string): ReturnType<BackupScheduleRepository['listKept']> {
    return this.prisma.$queryRaw`
      SELECT id::text, taken_at AS "takenAt", reason, abandoned, verified_at IS NOT NULL AND broken IS NULL AS verified,
             drilled_at IS NOT NULL AND broken IS NULL AS proven,
             EXISTS (SELECT FROM clusters c WHERE c.id = b.cluster_id
                     AND b.id::text IN (c.restore ->> 'backupId', c.backup #>> '{newest,id}')) AS "inUse"
      FROM etcd_backups b WHERE cluster_id = ${clusterId}::uuid AND retired_at IS NULL`;
  }

  async retire(ids: readonly string[], retiredAt: Date): Promise<void> {
    if (ids.length > 0) {
      await this.prisma.etcdBackup.updateMany({ where: { id: { in: [...ids] } }, data: { retiredAt } });
    }
  }

  listRetired(now: Date): Promise<BackupName[]> {
    return this.prisma.$queryRaw<BackupName[]>`
      SELECT id::text, cluster_id::text AS "clusterId" FROM etcd_backups b
      WHERE retired_at <= ${now} AND NOT EXISTS (${RESTORES} ->> 'backupId' = b.id::text)
      ORDER BY retired_at LIMIT ${BATCH}`;
  }

  async forget(id: string): Promise<void> {
    await this.prisma.etcdBackup.deleteMany({ where: { id, retiredAt: { not: null } } });
  }

  async recordUndeleted(ids: readonly string[], why: string, at: Date): Promise<void> {
    for (const id of ids) {
      await this.prisma.$transaction((tx) => recordUndeleted(tx, id, why, at));
    }
  }

  /** Earlier releases recorded no gaps, so the clusters that they deleted keep their backups for at least another day. */
  async watchRetention(now: Date): Promise<void> {
    const earliest = new Date(now.getTime() - KEPT_AFTER_DELETION_MS + DAY_MS);
    await this.prisma.$executeRaw`
      UPDATE backup_schedules SET retention_seen_at = ${now}, orphaned_at = CASE
        WHEN retention_seen_at IS NULL THEN greatest(orphaned_at, ${earliest})
        WHEN retention_seen_at < ${now}::timestamptz - interval '6 hours' THEN orphaned_at + (${now}::timestamptz - retention_seen_at)
        ELSE orphaned_at END
      WHERE orphaned_at IS NOT NULL AND (retention_seen_at IS NULL
        OR retention_seen_at NOT BETWEEN ${now}::timestamptz - interval '1 hour' AND ${now}::timestamptz + interval '1 hour')`;
  }

  async listForgotten(goneBefore: Date): Promise<string[]> {
    const found = await this.prisma.$queryRaw<{ clusterId: string }[]>`
      SELECT cluster_id::text AS "clusterId" FROM backup_schedules s
      WHERE orphaned_at < ${goneBefore} AND NOT EXISTS (${RESTORES} ->> 'clusterId' = s.cluster_id::text) LIMIT ${BATCH}`;
    return found.map(({ clusterId }) => clusterId);
  }

  async forgetCluster(clusterId: string): Promise<void> {
    await this.retireUnfinished(
      Prisma.sql`cluster_id = ${clusterId}::uuid AND orphaned_at IS NOT NULL`,
      null,
    );
    await this.prisma.backupSchedule.deleteMany({ where: { clusterId, orphanedAt: { not: null } } });
  }

  /** Replaces a schedule's unfinished backup. The old one is recorded as retired, so that its object gets deleted. */
  private async retireUnfinished(schedule: Prisma.Sql, pendingId: string | null): Promise<void> {
    await this.prisma.$executeRaw`
      WITH previous AS (SELECT * FROM backup_schedules WHERE ${schedule} FOR UPDATE),
      retired AS (
        INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, retired_at, reason, broken,
                                  snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version)
        SELECT pending_id, tenant_id, cluster_id, cluster_name, 'epoch', 'epoch', reason, 'incomplete', 0, 0, '', '', ''
        FROM previous WHERE pending_id IS NOT NULL ON CONFLICT (id) DO NOTHING
      )
      UPDATE backup_schedules s SET pending_id = ${pendingId}::uuid FROM previous WHERE s.cluster_id = previous.cluster_id`;
  }

  /** Releases a worker's claim on a backup and records the outcome, in one transaction. */
  private end(
    task: BackupTask,
    data: Pick<Prisma.BackupScheduleUncheckedUpdateInput, 'dueAt' | 'failures' | 'lastError'>,
    work: (tx: Tx) => Promise<void>,
  ): Promise<boolean> {
    const free = { claimedBy: null, claimedUntil: null };
    return this.prisma.$transaction(async (tx) => {
      const [before] = await tx.backupSchedule.updateManyAndReturn({ where: claimOf(task), data: free });
      if (before === undefined) {
        return false;
      }
      const { dueAt, startedAt, reason, clusterId } = before;
      // A backup that was requested after the current one began must still be taken.
      const asked = dueAt !== null && startedAt !== null && dueAt > startedAt ? { dueAt, reason } : {};
      // An interrupted backup keeps its reason and ID, so that the next worker can take it over.
      const done = data.lastError === null ? { pendingId: null, reason: 'schedule' } : {};
      await tx.backupSchedule.update({ where: { clusterId }, data: { ...data, ...done, ...asked } });
      await work(tx);
      return true;
    });
  }
}

const claimOf = ({ clusterId, claim }: BackupTask): Prisma.BackupScheduleWhereInput => ({
  clusterId,
  claimedBy: claim,
});

/** Raises an event if the size of etcd has changed the interval in effect. */
async function reportInterval(tx: Tx, task: BackupTask, minSeconds: number): Promise<void> {
  const { tenantId, clusterId: id, wantedSeconds: wanted } = task;
  const seconds = effectiveBackupSeconds(wanted, minSeconds);
  if (seconds !== effectiveBackupSeconds(wanted, task.minIntervalSeconds)) {
    const event: EventDraft =
      seconds > wanted
        ? {
            type: 'Warning',
            reason: 'BackupIntervalLengthened',
            message: describeLengthening(seconds, wanted),
          }
        : {
            type: 'Normal',
            reason: 'BackupIntervalRestored',
            message: 'etcd is backed up at its usual interval again',
          };
    await recordEvent(tx, { tenantId, id }, event);
  }
}
