import type { FleetMember, MemberCluster } from '../../../domain/fleet/fleet-member';
import type { FleetUpgradePlan, FleetUpgradeState } from '../../../domain/fleet/plan-fleet-upgrade';
import {
  FleetUpgradeRunRepository,
  type Candidate,
  type ClaimedFleetUpgrade,
} from '../../../modules/fleet-upgrades/fleet-upgrade-run.repository';
import type { SystemPrisma } from '../prisma-clients';
import { holdFrom, upgradeHoldFrom } from '../clusters/json-columns';
import { moveClusters } from './move-clusters';
import { describeHold } from '../../../domain/planner/observe/upgrade-hold';

interface ClusterRow extends Omit<MemberCluster, 'held'> {
  readonly pause: unknown;
  readonly upgradeHold: unknown;
  readonly isRecovering: boolean;
}

interface MemberRow extends Omit<FleetMember, 'cluster' | 'endedAt'> {
  readonly endedAt: Date | null;
  readonly announced: boolean;
  readonly cluster: ClusterRow | null;
}

/** A fleet upgrade treats a cluster that is on hold after a platform restore as paused. */
function memberCluster({ pause, upgradeHold, isRecovering, ...cluster }: ClusterRow): MemberCluster {
  const holds = [
    ...(pause === null ? [] : [{ kind: 'paused', ...holdFrom(pause) } as const]),
    ...(upgradeHold === null ? [] : [upgradeHoldFrom(upgradeHold)]),
  ];
  const paused = holds.find(({ kind }) => kind === 'paused');
  const held = isRecovering ? 'on hold after a platform restore' : paused && describeHold(paused);
  return { ...cluster, ...(held !== undefined && { held }) };
}

export class PrismaFleetUpgradeRunRepository extends FleetUpgradeRunRepository {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  candidates(tenants: readonly string[]): Promise<Candidate[]> {
    return this.prisma.$queryRaw<Candidate[]>`
      SELECT c.id::text AS "clusterId", c.tenant_id::text AS "tenantId", c.name AS cluster, t.name || '/' || c.name AS name,
             c.spec ->> 'talosVersion' AS "talosVersion", c.spec ->> 'kubernetesVersion' AS "kubernetesVersion"
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE t.kind <> 'standby' AND c.managed AND c.delete_requested_at IS NULL AND c.bootstrapped_at IS NOT NULL
        AND (${tenants.length === 0} OR t.name = ANY (${[...tenants]}::text[]))
      ORDER BY md5(c.id::text)`;
  }

  async claim(
    now: Date,
    until: Date,
    except: readonly string[] = [],
  ): Promise<ClaimedFleetUpgrade | undefined> {
    const { fleetUpgrade } = this.prisma;
    const free = { endedAt: null, OR: [{ claimedUntil: null }, { claimedUntil: { lt: now } }] };
    const next = await fleetUpgrade.findFirst({
      select: { id: true },
      where: { ...free, id: { notIn: [...except] } },
      orderBy: [{ automatic: 'asc' }, { startedAt: 'asc' }],
    });
    const [run] =
      next === null
        ? []
        : await fleetUpgrade.updateManyAndReturn({
            where: { ...free, ...next },
            data: { claimedUntil: until },
          });
    if (run === undefined) {
      return undefined;
    }
    const { talosVersion, kubernetesVersion, platformConfigId, soakSeconds, state, ...rest } = run;
    return {
      ...rest,
      ...(talosVersion !== null && { talosVersion }),
      ...(kubernetesVersion !== null && { kubernetesVersion }),
      ...(platformConfigId !== null && { platformConfigId }),
      soakMs: soakSeconds * 1000,
      state: state as FleetUpgradeState,
      ...(await this.members(run.id)),
    };
  }

  private async members(id: string): Promise<Pick<ClaimedFleetUpgrade, 'members' | 'unannounced'>> {
    const rows = await this.prisma.$queryRaw<MemberRow[]>`
      SELECT m.cluster_id::text AS "clusterId", m.name, m.state, m.message, m.ended_at AS "endedAt", m.announced,
             CASE WHEN c.id IS NOT NULL THEN jsonb_build_object(
               'talosVersion', c.spec -> 'talosVersion', 'kubernetesVersion', c.spec -> 'kubernetesVersion',
               'state', c.state, 'isDeleting', c.delete_requested_at IS NOT NULL,
               'isObserved', c.observed_generation = c.generation
                 AND c.observed_platform_config_id IS NOT DISTINCT FROM c.platform_config_id,
               'begunAt', m.begun_at, 'hasChanged', coalesce(m.begun_generation <> c.generation, false),
               'isRestoring', c.restore IS NOT NULL, 'pause', c.pause, 'upgradeHold', c.upgrade_hold,
               'isRecovering', c.recovery IS NOT NULL,
               'timing', jsonb_strip_nulls(jsonb_build_object('window', c.spec -> 'maintenanceWindow',
                 'postponedUntil', c.maintenance -> 'postponedUntil', 'noticeUntil', m.notice_until)),
               'conditions', jsonb_path_query_array(c.conditions,
                 '$[*] ? (@.type == "Ready" || @.type == "TalosUpToDate" || @.type == "KubernetesUpToDate" || @.type == "ConfigUpToDate")')) END AS cluster
      FROM fleet_upgrade_clusters m LEFT JOIN clusters c ON c.id = m.cluster_id
      WHERE m.fleet_upgrade_id = ${id}::uuid ORDER BY m.position`;
    return {
      members: rows.map(({ endedAt, cluster, announced: _, ...member }) => ({
        ...member,
        ...(endedAt && { endedAt }),
        ...(cluster && { cluster: memberCluster(cluster) }),
      })),
      unannounced: rows.filter(({ announced }) => !announced).map(({ clusterId }) => clusterId),
    };
  }

  async markAnnounced(fleetUpgradeId: string, clusterIds: readonly string[]): Promise<void> {
    await this.prisma.fleetUpgradeCluster.updateMany({
      where: { fleetUpgradeId, clusterId: { in: [...clusterIds] } },
      data: { announced: true },
    });
  }

  locate(clusterIds: readonly string[]): ReturnType<FleetUpgradeRunRepository['locate']> {
    return this.prisma.$queryRaw`
      SELECT id::text AS "clusterId", tenant_id::text AS "tenantId", name AS cluster
      FROM clusters WHERE id = ANY (${[...clusterIds]}::uuid[])`;
  }

  async record(
    { id, state: before, platformConfigId }: ClaimedFleetUpgrade,
    { state, message, isOver, changes }: FleetUpgradePlan,
    now: Date,
    restUntil?: Date,
  ): Promise<void> {
    await this.prisma.$transaction([
      this.prisma.$executeRaw`
        UPDATE fleet_upgrade_clusters m
        SET state = given.state, message = given.message,
            ended_at = CASE WHEN given.state = m.state THEN m.ended_at
                            WHEN given.state IN ('Done', 'Failed', 'Skipped') THEN ${now}::timestamptz END
        FROM jsonb_to_recordset(${JSON.stringify(changes)}::jsonb) AS given ("clusterId" uuid, state text, message text)
        WHERE m.fleet_upgrade_id = ${id}::uuid AND m.cluster_id = given."clusterId"`,
      ...(platformConfigId === undefined
        ? []
        : [this.prisma.$executeRaw(moveClusters(id, platformConfigId, now))]),
      this.prisma.fleetUpgrade.updateMany({
        where: { id, state: before },
        data: { state, message, endedAt: isOver ? now : null },
      }),
      this.prisma.fleetUpgrade.updateMany({ where: { id }, data: { claimedUntil: restUntil ?? null } }),
    ]);
  }
}
