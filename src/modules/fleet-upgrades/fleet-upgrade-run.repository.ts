import { Injectable } from '@nestjs/common';
import type { OrderedCluster } from '../../domain/fleet-upgrades/preview-order';
import type {
  FleetUpgradePlan,
  FleetUpgradeState,
  FleetUpgradeView,
} from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clustersPlacedAt } from '../../database/statements/placed-clusters';
import { Prisma } from '../../generated/prisma/client';
import type { ExposedCluster } from '../../domain/moves/preview-conversion';
import { IS_EXPOSED } from '../../database/statements/exposed-clusters';
import { moveClusters } from '../../database/statements/move-clusters';
import { rolloutFrom } from '../../database/statements/rollout-row';
import { keepGoodPatches } from '../../database/statements/write-cluster-parts';
import type { NewMember } from '../../domain/fleet-upgrades/version-changes';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { UpgradedCluster } from '../../domain/fleet-upgrades/foresee-upgrade';
import { showsRemoval } from '../../domain/machines/departure';
import type { ClusterOverview } from '../clusters/cluster-rows';
import type { AskedVersions } from '../../domain/versions/version-verdict';
import { readMembers, readOtherRollouts } from './rollout-members.repository';

export interface Candidate extends NewMember, OrderedCluster, Required<AskedVersions> {
  readonly tenantId: string;
  /** The cluster name, without the tenant. */
  readonly cluster: string;
  /** An earlier upgrade of the cluster waits for its maintenance window. */
  readonly awaitsWindow: boolean;
  /** What the rules of an upgrade read. */
  readonly stored: Omit<UpgradedCluster, 'expectsBackup'> & Pick<ClusterOverview, 'backup' | 'conditions'>;
}

interface CandidateRow extends Omit<Candidate, 'stored'> {
  readonly stored: Omit<Candidate['stored'], 'observedTalos'>;
  /** The machines that run another Talos version than the spec names. */
  readonly lagging: readonly { talosVersion: string; conditions: Parameters<typeof showsRemoval>[0] }[];
}

export interface PlacedMember extends NewMember {
  readonly spec: ClusterSpec;
}

export interface ClaimedFleetUpgrade extends FleetUpgradeView {
  readonly id: string;
  /** The platform tenant. */
  readonly tenantId: string;
  readonly by: string;
  readonly reason: string;
  /** The clusters whose tenants have not been told of the upgrade. */
  readonly unannounced: readonly string[];
}

@Injectable()
export class FleetUpgradeRunRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Lists running managed clusters, in an order independent of their tenant. */
  async candidates(tenants: readonly string[]): Promise<Candidate[]> {
    const rows = await this.prisma.$queryRaw<CandidateRow[]>`
      SELECT c.id::text AS "clusterId", c.tenant_id::text AS "tenantId", c.name AS cluster, t.name || '/' || c.name AS name,
             c.spec ->> 'talosVersion' AS "talosVersion", c.spec ->> 'kubernetesVersion' AS "kubernetesVersion",
             coalesce(c.spec ->> 'upgradeOrder', 'normal') AS "upgradeOrder", c.expires_at IS NOT NULL AS "hasLifetime",
             c.conditions @> '[{"type": "TalosUpToDate", "reason": "OutsideWindow"}]'
               OR c.conditions @> '[{"type": "KubernetesUpToDate", "reason": "OutsideWindow"}]' AS "awaitsWindow",
             jsonb_build_object('spec', c.spec, 'createdWithTalos', c.created_with_talos, 'backup', c.backup, 'conditions', c.conditions)
               || jsonb_strip_nulls(jsonb_build_object('kubernetesSpan', c.kubernetes_span)) AS stored,
             (SELECT coalesce(jsonb_agg(jsonb_build_object('talosVersion', m.talos_version, 'conditions', m.conditions)), '[]')
              FROM cluster_machines m
              WHERE m.tenant_id = c.tenant_id AND m.cluster_id = c.id AND m.talos_version <> c.spec ->> 'talosVersion') AS lagging
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE t.kind <> 'standby' AND c.managed AND c.delete_requested_at IS NULL AND c.bootstrapped_at IS NOT NULL
        AND (${tenants.length === 0} OR t.name = ANY (${[...tenants]}::text[]))
      ORDER BY md5(c.id::text)`;
    return rows.map(({ lagging, stored, ...row }) => {
      const staying = lagging.filter(({ conditions }) => !showsRemoval(conditions));
      return {
        ...row,
        stored: { ...stored, observedTalos: staying.map(({ talosVersion }) => talosVersion) },
      };
    });
  }

  /** Lists the tenants' control planes that have machines at a provider, get their next ones there, or have not recovered from its loss. */
  placedAt(providerId: string): Promise<PlacedMember[]> {
    return this.prisma.$queryRaw<PlacedMember[]>`
      SELECT c.id::text AS "clusterId", t.name || '/' || c.name AS name, c.spec
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE t.kind <> 'standby' AND c.delete_requested_at IS NULL 
        AND (c.id IN (${clustersPlacedAt(Prisma.sql`${providerId}::uuid`)})
          OR c.move ->> 'lostProviderId' = ${providerId} AND c.move ->> 'state' <> 'done')
      ORDER BY md5(c.id::text)`;
  }

  /** Lists the running managed clusters that are exposed, in an order independent of their tenant. */
  exposed(tenants: readonly string[]): Promise<ExposedCluster[]> {
    return this.prisma.$queryRaw<ExposedCluster[]>`
      SELECT c.id::text AS "clusterId", t.name || '/' || c.name AS name, c.spec -> 'features' AS features,
             jsonb_build_object('source', c.spec #> '{controlPlane,source}') AS "controlPlane",
             c.spec @> '{"features": {"konnectivity": false}}' AS "optsOut"
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE t.kind <> 'standby' AND ${IS_EXPOSED} AND c.delete_requested_at IS NULL AND c.bootstrapped_at IS NOT NULL
        AND (${tenants.length === 0} OR t.name = ANY (${[...tenants]}::text[]))
      ORDER BY md5(c.id::text)`;
  }

  /** Claims an open fleet upgrade, other than those in `except`, until `until`. Only one of several replicas succeeds. */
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
    const rollout = rolloutFrom(run);
    const { members, unannounced } = await readMembers(this.prisma, run.id);
    return {
      ...run,
      rollout,
      soakMs: run.soakSeconds * 1000,
      state: run.state as FleetUpgradeState,
      members,
      unannounced,
      others: await readOtherRollouts(this.prisma, run.id, rollout, members),
    };
  }

  async markAnnounced(fleetUpgradeId: string, clusterIds: readonly string[]): Promise<void> {
    await this.prisma.fleetUpgradeCluster.updateMany({
      where: { fleetUpgradeId, clusterId: { in: [...clusterIds] } },
      data: { announced: true },
    });
  }

  /** Recorded before the cluster's upgrade starts, so that it keeps its place in the stage after a crash. */
  async markBegun(id: string, clusterId: string, now: Date): Promise<void> {
    // The upgrade itself raises the generation by one.
    await this.prisma.$executeRaw`
      UPDATE fleet_upgrade_clusters m SET begun_at = ${now}, begun_generation = c.generation + 1,
        earlier_versions = CASE WHEN m.earlier_versions IS NOT NULL THEN jsonb_build_object(
          'talosVersion', c.spec -> 'talosVersion', 'kubernetesVersion', c.spec -> 'kubernetesVersion') END
      FROM clusters c WHERE m.fleet_upgrade_id = ${id}::uuid AND m.cluster_id = ${clusterId}::uuid AND c.id = m.cluster_id`;
  }

  locate(
    clusterIds: readonly string[],
  ): Promise<(Pick<Candidate, 'clusterId' | 'tenantId' | 'cluster'> & { readonly tenant: string })[]> {
    return this.prisma.$queryRaw`
      SELECT c.id::text AS "clusterId", c.tenant_id::text AS "tenantId", c.name AS cluster, t.name AS tenant
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id WHERE c.id = ANY (${[...clusterIds]}::uuid[])`;
  }

  /**
   * Stores the progress, without overwriting a concurrent pause, and gives each cluster the platform config that goes
   * with its state. The claim ends now, or at `restUntil`.
   */
  async record(
    { id, state: before, rollout }: ClaimedFleetUpgrade,
    { state, message, isOver, isStalled, changes }: FleetUpgradePlan,
    now: Date,
    restUntil?: Date,
  ): Promise<void> {
    // Otherwise a failure of the platform's config would be put down to the tenant's last change of its patches.
    const upgrading = rollout.kind === 'config' ? changes.filter((one) => one.state === 'Upgrading') : [];
    for (const { clusterId } of upgrading) {
      await keepGoodPatches(this.prisma, clusterId);
    }
    await this.prisma.$transaction([
      this.prisma.$executeRaw`
        UPDATE fleet_upgrade_clusters m
        SET state = given.state, cause = given.cause, message = given.message, progressed_at = ${now},
            tenant_failure = given."isTenantFailure", lost_writes = given."lostWrites",
            order_wait = coalesce(given."orderWait", m.order_wait),
            ended_at = CASE WHEN given.state = m.state THEN m.ended_at
                            WHEN given.state IN ('Done', 'Failed', 'Skipped') THEN ${now}::timestamptz END
        FROM jsonb_to_recordset(${JSON.stringify(changes)}::jsonb)
          AS given ("clusterId" uuid, state text, cause text, message text, "isTenantFailure" boolean, "lostWrites" jsonb,
                    "orderWait" jsonb)
        WHERE m.fleet_upgrade_id = ${id}::uuid AND m.cluster_id = given."clusterId"`,
      ...(rollout.kind === 'config'
        ? [this.prisma.$executeRaw(moveClusters(id, rollout.platformConfigId, now))]
        : []),
      this.prisma.fleetUpgrade.updateMany({
        where: { id, state: before },
        data: { state, message, stalled: isStalled, endedAt: isOver ? now : null },
      }),
      this.prisma.fleetUpgrade.updateMany({ where: { id }, data: { claimedUntil: restUntil ?? null } }),
    ]);
  }
}
