import { Injectable } from '@nestjs/common';
import type { FleetUpgradeTerms } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { OrderWait, type OrderHold } from '../../domain/fleet-upgrades/order-wait';
import type { PatchRollout, Rollout, VersionsRollout } from '../../domain/fleet-upgrades/rollout';
import type { Versions } from '../../domain/versions/resolve-versions';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { readNullable } from '../../database/statements/json-columns';
import { rolloutColumns, rolloutFrom } from '../../database/statements/rollout-row';
import { newId } from '../../platform/ids';
import type { NewMember } from '../../domain/fleet-upgrades/version-changes';
import type { AskedVersions } from '../../domain/versions/version-verdict';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { TalosReturn } from '../../domain/versions/talos-return';
import { STOPS } from '../../domain/planner/status/condition-queries';
import type { ClusterOverview } from '../clusters/cluster-rows';

export interface RunningCluster extends NewMember, Versions {
  readonly tenantId: string;
  /** The cluster name, without the tenant. */
  readonly cluster: string;
  /** The size of a managed control plane. */
  readonly size: string | null;
  readonly warnedOf: readonly string[];
  readonly talosReturns: readonly TalosReturn[];
}

export type StoppedCluster = Pick<RunningCluster, 'clusterId' | 'tenantId' | 'cluster'>;

export interface ClusterWithoutBackup extends Pick<ClusterOverview, 'id' | 'backup' | 'conditions'> {
  readonly spec: ClusterSpec;
}

export interface QueuedUpgrade {
  readonly rollout: VersionsRollout | PatchRollout;
  /** An operator paused the fleet upgrade, or it halted. */
  readonly onHold: boolean;
  readonly noticeUntil: string | undefined;
}

export interface HeldChange {
  readonly rollout: Rollout;
  readonly hold: OrderHold;
}

export interface Enrolment extends FleetUpgradeTerms {
  readonly target: AskedVersions;
  readonly members: readonly NewMember[];
  readonly noticeUntil: Date;
}

type QueuedRow = Parameters<typeof rolloutFrom>[0] & {
  readonly onHold: boolean;
  readonly noticeUntil: Date | null;
};

const RETRY_MS = 24 * 3_600_000;

/** Reads across tenants, for the platform's own work on their clusters. */
@Injectable()
export class MaintenanceRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** The running clusters that follow a minor version: managed ones first, and otherwise in no tenant's favor. */
  followers(): Promise<RunningCluster[]> {
    return this.running(Prisma.sql`c.spec ? 'follows'`);
  }

  createdBefore(at: Date): Promise<RunningCluster[]> {
    return this.running(Prisma.sql`c.created_at < ${at}`);
  }

  private running(filter: Prisma.Sql): Promise<RunningCluster[]> {
    return this.prisma.$queryRaw<RunningCluster[]>`
      SELECT c.id::text AS "clusterId", c.tenant_id::text AS "tenantId", c.name AS cluster, t.name || '/' || c.name AS name,
             s."talosVersion", s."kubernetesVersion", coalesce(s.follows, '[]') AS follows,
             CASE WHEN c.managed THEN s."controlPlane" #>> '{source,size}' END AS size,
             coalesce(c.maintenance -> 'warnedOf', '[]') AS "warnedOf",
             coalesce(c.maintenance -> 'talosReturns', '[]') AS "talosReturns"
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id,
           jsonb_to_record(c.spec) AS s("talosVersion" text, "kubernetesVersion" text, follows jsonb, "controlPlane" jsonb)
      WHERE ${filter} AND t.kind = 'tenant' AND c.delete_requested_at IS NULL AND c.bootstrapped_at IS NOT NULL
      ORDER BY c.managed DESC, md5(c.id::text)`;
  }

  /** The clusters whose Talos version the platform chose, and whose status says that the upgrade to it has stopped. */
  withStoppedUpgrade(): Promise<StoppedCluster[]> {
    return this.prisma.$queryRaw<StoppedCluster[]>`
      SELECT id::text AS "clusterId", tenant_id::text AS "tenantId", name AS cluster FROM clusters
      WHERE maintenance #> '{upgradedFrom,talosVersion,0}' IS NOT NULL AND observed_generation = generation
        AND jsonb_path_exists(conditions, '$[*] ? (@.type == "TalosUpToDate" && @.reason == $stops[*])',
                              ${JSON.stringify({ stops: STOPS })}::jsonb)
      ORDER BY md5(id::text)`;
  }

  /** Those of the given clusters that have no backup. */
  withoutBackup(clusterIds: readonly string[]): Promise<ClusterWithoutBackup[]> {
    return this.prisma.$queryRaw<ClusterWithoutBackup[]>`
      SELECT id::text, spec, backup, conditions FROM clusters
      WHERE id = ANY (${[...clusterIds]}::uuid[]) AND backup -> 'newest' IS NULL`;
  }

  /** The open rollouts of versions and patches in which one cluster is still waiting. */
  async queued(clusterId: string): Promise<QueuedUpgrade[]> {
    const rows = await this.prisma.$queryRaw<QueuedRow[]>`
      SELECT u.talos_version AS "talosVersion", u.kubernetes_version AS "kubernetesVersion", u.automatic,
             u.overrides_window AS "overridesWindow", u.platform_config_id AS "platformConfigId", u.drain,
             u.state <> 'Running' AS "onHold", m.notice_until AS "noticeUntil"
      FROM fleet_upgrades u JOIN fleet_upgrade_clusters m ON m.fleet_upgrade_id = u.id
      WHERE u.ended_at IS NULL AND u.state <> 'Aborted' AND m.cluster_id = ${clusterId}::uuid AND m.state = 'Waiting'
      ORDER BY u.started_at`;
    return rows.flatMap(({ onHold, noticeUntil, ...row }) => {
      const rollout = rolloutFrom(row);
      return rollout.kind === 'versions' || rollout.kind === 'patch'
        ? [{ rollout, onHold, noticeUntil: noticeUntil?.toISOString() }]
        : [];
    });
  }

  /** The holds of earlier clusters on one cluster, in all open rollouts. */
  async holds(clusterId: string): Promise<HeldChange[]> {
    const members = await this.prisma.fleetUpgradeCluster.findMany({
      select: { fleetUpgradeId: true, orderWait: true },
      where: { clusterId, state: 'Waiting', orderWait: { not: Prisma.AnyNull } },
    });
    const holds = new Map(
      members.map((row) => [row.fleetUpgradeId, readNullable(row, 'orderWait', OrderWait)?.hold]),
    );
    const runs =
      holds.size === 0
        ? []
        : await this.prisma.fleetUpgrade.findMany({
            where: { id: { in: [...holds.keys()] }, endedAt: null, state: { not: 'Aborted' } },
            orderBy: { startedAt: 'asc' },
          });
    return runs.flatMap((run) => {
      const hold = holds.get(run.id);
      return hold === undefined ? [] : [{ rollout: rolloutFrom(run), hold }];
    });
  }

  /**
   * Adds clusters to the open automatic upgrade to a release, which it starts if there is none. A cluster that was
   * refused is added again after a day, unless it still lacks a backup. Nothing is added once an operator has aborted the
   * upgrade to that release.
   */
  enrol({ target, members, noticeUntil, soakMs, stages, ...terms }: Enrolment, now: Date): Promise<void> {
    const versions = {
      talosVersion: target.talosVersion ?? null,
      kubernetesVersion: target.kubernetesVersion ?? null,
    };
    return this.prisma.$transaction(async (tx) => {
      await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('patch-upgrades', 0))`;
      const runs = await tx.fleetUpgrade.findMany({ where: { ...versions, automatic: true } });
      const open = runs.find(({ endedAt }) => endedAt === null);
      const known = await tx.fleetUpgradeCluster.findMany({
        where: { fleetUpgradeId: { in: runs.map(({ id }) => id) } },
      });
      const served = new Set(
        known
          .filter(({ fleetUpgradeId, state, cause, endedAt }) =>
            state === 'Skipped'
              ? cause !== 'NotDue' && now.getTime() - Number(endedAt) < RETRY_MS
              : fleetUpgradeId === open?.id,
          )
          .map(({ clusterId }) => clusterId),
      );
      const lackedBackup = new Set(
        known.filter(({ cause }) => cause === 'NoBackup').map(({ clusterId }) => clusterId),
      );
      const fresh = members
        .filter(({ clusterId }) => !served.has(clusterId))
        .filter(({ clusterId, skip }) => skip === undefined || !lackedBackup.has(clusterId));
      if (fresh.length === 0 || runs.some(({ state }) => state === 'Aborted')) {
        return;
      }
      const { id, tenantId } =
        open ??
        (await tx.fleetUpgrade.create({
          data: {
            ...rolloutColumns({ kind: 'patch', versions: target }),
            ...terms,
            id: newId(),
            stages: [...stages],
            soakSeconds: soakMs / 1000,
            tenants: [],
            by: 'automatic',
            reason: 'a new patch release',
            startedAt: now,
            tenantId: (await tx.tenant.findFirstOrThrow({ where: { kind: 'platform' } })).id,
          },
        }));
      const last = known.reduce(
        (most, one) => (one.fleetUpgradeId === id ? Math.max(most, one.position) : most),
        -1,
      );
      // A cluster that was skipped is tried again every day, but its tenant is told of the release once.
      // The tenant of one that lacked a backup expects no upgrade, and is told when it is planned.
      const told = new Set(
        known
          .filter(({ announced, cause }) => announced && cause !== 'NotDue' && cause !== 'NoBackup')
          .map(({ clusterId }) => clusterId),
      );
      await tx.fleetUpgradeCluster.deleteMany({
        where: { fleetUpgradeId: id, clusterId: { in: fresh.map(({ clusterId }) => clusterId) } },
      });
      await tx.fleetUpgradeCluster.createMany({
        data: fresh.map(({ clusterId, name, earlierVersions, skip }, index) => ({
          tenantId,
          fleetUpgradeId: id,
          position: last + 1 + index,
          clusterId,
          name,
          ...(earlierVersions && { earlierVersions }),
          noticeUntil,
          announced: skip === undefined && told.has(clusterId),
          ...(skip && { ...skip, state: 'Skipped', endedAt: now }),
        })),
      });
    });
  }
}
