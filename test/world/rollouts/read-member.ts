/** Stands in for the query in src/database/statements/member-cluster.ts, and calls the reader of its rows. */
import { memberCluster, type MemberClusterRow } from '../../../src/database/statements/member-cluster';
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import type { MemberCluster } from '../../../src/domain/fleet-upgrades/fleet-member';
import { isExposed } from '../../../src/domain/konnectivity/conversion';
import type { Row } from '../database/match-row';
import type { World } from '../universe/world';

const STALE_MS = 5 * 60_000;

export type Beginning = Partial<Pick<MemberClusterRow, 'begunAt' | 'begunGeneration'>>;

/** The providers at which the control plane has machines, or gets its next ones. */
export function providersOf({ database, platformId }: World, clusterId: unknown): readonly unknown[] {
  const where = { clusterId, tenantId: platformId };
  return [
    ...database.table('machineRequestSet').find({ where }),
    ...database.table('machineRequest').find({ where: { ...where, abandonedAt: null } }),
  ].map((row) => row['providerId']);
}

export function readMember(world: World, row: Row, beginning: Beginning = {}): MemberCluster {
  const { database, clock } = world;
  const {
    talosVersion,
    kubernetesVersion,
    maintenanceWindow = null,
    upgradeOrder = null,
  } = row['spec'] as ClusterSpec;
  const overdue = { key: `cluster:${row['id'] as string}`, dueAt: { lt: new Date(clock.now - STALE_MS) } };
  return memberCluster({
    ...(row as unknown as MemberClusterRow),
    talosVersion,
    kubernetesVersion,
    window: maintenanceWindow,
    upgradeOrder,
    hasLifetime: row['expiresAt'] instanceof Date,
    clusterState: row['state'] as string,
    isStale: database.table('reconcileKey').find({ where: overdue }).length > 0,
    isExposed: isExposed(row as unknown as Parameters<typeof isExposed>[0]),
    providers: database
      .table('provider')
      .find({ where: { id: { in: providersOf(world, row['id']) } } })
      .map(({ name }) => name as string),
    begunAt: beginning.begunAt ?? null,
    begunGeneration: beginning.begunGeneration ?? null,
    noticeUntil: null,
    restoreCancelledAt: null,
  });
}
