/** Reads the clusters of a rollout, and what other rollouts of the same change know about their tenants' clusters. */
import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import { readNullable } from '../../database/statements/json-columns';
import {
  MEMBER_CLUSTER,
  memberCluster,
  type MemberClusterRow,
} from '../../database/statements/member-cluster';
import { rolloutFrom } from '../../database/statements/rollout-row';
import type { FleetMember, MemberCause } from '../../domain/fleet-upgrades/fleet-member';
import type { Participant } from '../../domain/fleet-upgrades/hold-in-order';
import { OrderWait } from '../../domain/fleet-upgrades/order-wait';
import {
  isOrdered,
  storedRollout,
  type OrderedRollout,
  type Rollout,
} from '../../domain/fleet-upgrades/rollout';
import { Prisma } from '../../generated/prisma/client';

interface MemberRow
  extends
    MemberClusterRow,
    Pick<FleetMember, 'clusterId' | 'name' | 'state' | 'message' | 'isTenantFailure'> {
  readonly fleetUpgradeId: string;
  readonly cause: MemberCause | null;
  readonly progressedAt: Date | null;
  readonly endedAt: Date | null;
  readonly orderWait: unknown;
  readonly announced: boolean;
  /** If the cluster has been deleted, its columns are null. */
  readonly exists: boolean;
}

const selectMembers = (prisma: SystemPrisma, filter: Prisma.Sql): Promise<MemberRow[]> => prisma.$queryRaw`
  SELECT m.fleet_upgrade_id::text AS "fleetUpgradeId", m.cluster_id::text AS "clusterId", m.name, m.state, m.cause, m.message,
         m.ended_at AS "endedAt", m.announced, m.progressed_at AS "progressedAt", m.order_wait AS "orderWait",
         m.tenant_failure IS TRUE AS "isTenantFailure", c.id IS NOT NULL AS "exists", ${MEMBER_CLUSTER}
  FROM fleet_upgrade_clusters m LEFT JOIN clusters c ON c.id = m.cluster_id
  WHERE ${filter} ORDER BY m.fleet_upgrade_id, m.position`;

function toMember(row: MemberRow): FleetMember {
  const { clusterId, name, state, cause, message, isTenantFailure, endedAt, progressedAt } = row;
  return {
    clusterId,
    name,
    state,
    message,
    isTenantFailure,
    cause: cause ?? undefined,
    orderWait: readNullable(row, 'orderWait', OrderWait),
    ...(endedAt && { endedAt }),
    ...(progressedAt && { progressedAt }),
    ...(row.exists && { cluster: memberCluster(row) }),
  };
}

export async function readMembers(
  prisma: SystemPrisma,
  id: string,
): Promise<{ members: FleetMember[]; unannounced: string[] }> {
  const rows = await selectMembers(prisma, Prisma.sql`m.fleet_upgrade_id = ${id}::uuid`);
  return {
    members: rows.map(toMember),
    unannounced: rows.filter(({ announced }) => !announced).map(({ clusterId }) => clusterId),
  };
}

/** Reads only the clusters that can be earlier than a waiting one, so it finds none for a tenant without an order. */
export async function readOtherRollouts(
  prisma: SystemPrisma,
  id: string,
  rollout: Rollout,
  members: readonly FleetMember[],
): Promise<Participant[]> {
  const waiting = members.filter(({ state }) => state === 'Waiting').map(({ clusterId }) => clusterId);
  if (!isOrdered(rollout) || waiting.length === 0) {
    return [];
  }
  const { talosVersion, kubernetesVersion, platformConfigId } = storedRollout(rollout);
  const sameChange = Object.entries({ talosVersion, kubernetesVersion, platformConfigId })
    .filter(([, value]) => value !== null)
    .map(([column, value]) => ({ [column]: value }));
  const runs = await prisma.fleetUpgrade.findMany({ where: { id: { not: id }, OR: sameChange } });
  if (runs.length === 0) {
    return [];
  }
  const rollouts = new Map(runs.map((run) => [run.id, rolloutFrom(run) as OrderedRollout]));
  const rows = await selectMembers(
    prisma,
    Prisma.sql`m.fleet_upgrade_id = ANY (${[...rollouts.keys()]}::uuid[]) AND m.cluster_id IN (
      WITH tenants AS (
        SELECT tenant_id, bool_or(spec ->> 'upgradeOrder' = 'late') AS has_late
        FROM clusters WHERE id = ANY (${waiting}::uuid[]) GROUP BY tenant_id)
      SELECT e.id FROM clusters e JOIN tenants USING (tenant_id) WHERE has_late OR e.spec ->> 'upgradeOrder' = 'early')`,
  );
  return rows.flatMap((row) => {
    const other = rollouts.get(row.fleetUpgradeId);
    return other === undefined ? [] : [{ rollout: other, member: toMember(row) }];
  });
}
