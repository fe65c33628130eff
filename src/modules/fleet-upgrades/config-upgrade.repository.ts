import { Injectable } from '@nestjs/common';
import type {
  ConfigUpgradePlan,
  ConfigUpgradeView,
  OutdatedCluster,
} from '../../domain/fleet-upgrades/plan-config-upgrade';
import type { FleetUpgradeState, FleetUpgradeTerms } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { INITIAL_CONFIG_ID } from '../../domain/platform-config/platform-config';
import type { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { rolloutColumns } from '../../database/statements/rollout-row';
import { newId } from '../../platform/ids';
import { forgivenAfterRetry } from '../../domain/fleet-upgrades/forgiven-after-retry';

/** The fleet upgrades that roll out platform configs. */
@Injectable()
export class ConfigUpgradeRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async observe(): Promise<ConfigUpgradeView> {
    const wanted = await this.prisma.platformConfig.findFirstOrThrow({ orderBy: { wantedAt: 'desc' } });
    const run = await this.prisma.fleetUpgrade.findFirst({
      where: { platformConfigId: { not: null } },
      orderBy: [{ endedAt: { sort: 'desc', nulls: 'first' } }, { id: 'desc' }],
    });
    const outdated = await this.prisma.$queryRaw<OutdatedCluster[]>`
      SELECT c.id::text AS "clusterId", t.name || '/' || c.name AS name, c.hidden_nodes AS "hiddenNodes",
             coalesce((c.spec #>> '{features,konnectivity}')::boolean, c.konnectivity_default) AS konnectivity,
             p.revision, p.patch_digest AS "patchDigest", known.*
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      JOIN platform_configs p ON p.id = coalesce(c.platform_config_id, ${INITIAL_CONFIG_ID})
      CROSS JOIN LATERAL (
        SELECT count(*) FILTER (WHERE u.ended_at IS NULL AND m.state <> 'Failed') > 0 AS "isQueued",
               count(*) FILTER (WHERE m.state = 'Failed' AND m.ended_at > coalesce(c.upgrade_retried_at, '-infinity')) > 0 AS "hasFailed"
        FROM fleet_upgrade_clusters m JOIN fleet_upgrades u ON u.id = m.fleet_upgrade_id
        WHERE m.cluster_id = c.id AND u.platform_config_id = ${wanted.id}
      ) known
      WHERE p.id <> ${wanted.id} AND t.kind <> 'standby' AND c.managed
        AND c.delete_requested_at IS NULL AND c.bootstrapped_at IS NOT NULL
      ORDER BY md5(c.id::text)`;
    const latest = run && {
      id: run.id,
      platformConfigId: run.platformConfigId ?? '',
      state: run.state as FleetUpgradeState,
      isOpen: run.endedAt === null,
      isSuperseded: run.superseded === true,
    };
    return { wanted, latest: latest ?? undefined, outdated };
  }

  /** @param terms those of a new fleet upgrade, if the plan needs one. */
  record(
    { wanted, latest }: ConfigUpgradeView,
    { verdict: { id, stopped }, supersede, enrol }: ConfigUpgradePlan,
    { stages, soakMs, atOnce, stopAfter }: FleetUpgradeTerms,
    now: Date,
  ): Promise<void> {
    const openId = latest?.isOpen === true ? latest.id : undefined;
    return this.prisma.$transaction(async (tx) => {
      await tx.platformConfig.updateMany({ where: { id, stopped: !stopped }, data: { stopped } });
      if (supersede && openId !== undefined) {
        const data = { state: 'Aborted', superseded: true };
        await tx.fleetUpgrade.updateMany({ where: { id: openId, endedAt: null }, data });
      }
      if (enrol.length === 0) {
        return;
      }
      const { id: tenantId } = await tx.tenant.findFirstOrThrow({ where: { kind: 'platform' } });
      const fleetUpgradeId = openId ?? newId();
      if (openId === undefined) {
        await tx.fleetUpgrade.create({
          data: {
            ...rolloutColumns({ kind: 'config', platformConfigId: wanted.id }),
            id: fleetUpgradeId,
            tenantId,
            by: 'automatic',
            stages: [...stages],
            soakSeconds: soakMs / 1000,
            atOnce,
            stopAfter,
            tenants: [],
            reason: "a change of the platform's machine config",
            startedAt: now,
          },
        });
      }
      await addMembers(tx, { tenantId, fleetUpgradeId }, enrol);
    });
  }
}

/** A cluster that is tried again takes a new place. Its failure is no longer acknowledged. */
async function addMembers(
  tx: Prisma.TransactionClient,
  run: { readonly tenantId: string; readonly fleetUpgradeId: string },
  clusters: readonly OutdatedCluster[],
): Promise<void> {
  const { fleetUpgradeId } = run;
  const { _max: last } = await tx.fleetUpgradeCluster.aggregate({
    where: { fleetUpgradeId },
    _max: { position: true },
  });
  const earlier = { fleetUpgradeId, clusterId: { in: clusters.map(({ clusterId }) => clusterId) } };
  const failed = await tx.fleetUpgradeCluster.findMany({
    select: { clusterId: true, name: true, tenantFailure: true },
    where: { fleetUpgradeId, state: 'Failed' },
    orderBy: [{ endedAt: 'asc' }, { position: 'asc' }],
  });
  const where = { id: fleetUpgradeId };
  const before = await tx.fleetUpgrade.findUniqueOrThrow({ where });
  const retriedIds = clusters.map(({ clusterId }) => clusterId);
  await tx.fleetUpgradeCluster.deleteMany({ where: earlier });
  await tx.fleetUpgrade.updateMany({ where, data: forgivenAfterRetry(before, failed, retriedIds) });
  await tx.fleetUpgradeCluster.createMany({
    // Tenants are not told: they do not see the platform's config.
    data: clusters.map(({ clusterId, name }, index) => ({
      ...run,
      clusterId,
      name,
      announced: true,
      position: (last.position ?? -1) + 1 + index,
    })),
  });
}
