/** Reads whether the provider of a control plane has room to spare. The reads cross tenants, and show them nothing. */
import { currentDomains, type CapacityReport } from '../../../domain/capacity/capacity-report';
import { withClosed, type ClosedDomain } from '../../../domain/capacity/closed-domains';
import { hasSpareRoom, type ProviderRoom } from '../../../domain/capacity/spare-room';
import type { SetSupply } from '../../../domain/planner/model/cluster-snapshot';
import { isReplacedForUpgrade } from '../../../domain/planner/observe/changes/observe-upgrade-replacement';
import { isCapacityError } from '../../../domain/providers/capacity-error';
import type { MachineShape } from '../../../domain/sizes/size-tiers';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRows } from '../../../reconcile/cluster/cluster-rows';

type Tx = Prisma.TransactionClient;

/** Adds the room while an upgrade's new machine has no config. Other reconciles do not pay for the queries. */
export async function withProviderRoom(tx: Tx, rows: ClusterRows): Promise<ClusterRows> {
  const old = rows.machines.find((machine) => isReplacedForUpgrade(machine, rows.requests));
  const supply = rows.sets.find(({ id }) => id === old?.setId)?.supply;
  const others = rows.requests.filter(
    (r) => r.setId === old?.setId && r.id !== old.requestId && r.deprovisionRequestedAt === undefined,
  );
  const isInstalled = rows.machines.some(
    (m) => m.configAppliedAt !== undefined && others.some(({ id }) => id === m.requestId),
  );
  if (supply === undefined || isInstalled) {
    return rows;
  }
  return { ...rows, providerRoom: await readRoom(tx, supply, others.length === 0) };
}

/** A provider without a current report decides for itself. */
async function readRoom(tx: Tx, { providerId, shape }: SetSupply, isWanted: boolean): Promise<ProviderRoom> {
  const { tenantId, closedDomains } = await tx.provider.findUniqueOrThrow({ where: { id: providerId } });
  const ofProvider = { tenantId, providerId };
  if (await hasRefusedRepair(tx, ofProvider)) {
    return 'needed';
  }
  const report = isWanted ? await readReport(tx, ofProvider) : null;
  const domains = currentDomains(report, new Date());
  if (report === null || domains === undefined) {
    return 'spare';
  }
  const requests = await tx.machineRequest.findMany({
    where: { ...ofProvider, deprovisionRequestedAt: null },
    select: { spec: true, machineId: true, createdAt: true },
  });
  const requested = requests.map(({ spec, machineId, createdAt }) => ({
    shape: (spec as unknown as { shape: MachineShape }).shape,
    isUnreported: machineId === null || createdAt >= new Date(report.reportedAt),
  }));
  const open = withClosed(domains, (closedDomains ?? []) as unknown as ClosedDomain[]);
  return hasSpareRoom(open, requested, shape) ? 'spare' : 'none';
}

interface OfProvider {
  readonly tenantId: string;
  readonly providerId: string;
}

async function readReport(tx: Tx, ofProvider: OfProvider): Promise<CapacityReport | null> {
  const agents = await tx.providerAgent.findMany({
    where: { ...ofProvider, revokedAt: null },
    select: { capacity: true },
  });
  const reports = agents.flatMap(({ capacity }) => (capacity as CapacityReport | null) ?? []);
  return reports.sort((a, b) => Date.parse(b.reportedAt) - Date.parse(a.reportedAt))[0] ?? null;
}

/** A refused creation or resize does not count, or one tenant's would make every upgrade reboot. */
async function hasRefusedRepair(tx: Tx, ofProvider: OfProvider): Promise<boolean> {
  const open = await tx.machineRequest.findMany({
    where: {
      ...ofProvider,
      phase: { in: ['Pending', 'Claimed', 'Provisioning', 'Failed'] },
      deprovisionRequestedAt: null,
    },
    select: { id: true, clusterId: true, spec: true, lastError: true },
  });
  // A new cluster's first machines are no repair, even if it starts from a backup.
  const refused = open.filter(
    ({ spec, lastError }) =>
      (spec as { isRepair?: true }).isRepair === true &&
      isCapacityError((lastError as { code?: string } | null)?.code),
  );
  if (refused.length === 0) {
    return false;
  }
  const clusterIds = refused.map(({ clusterId }) => clusterId);
  const repairs = await tx.remediation.count({
    where: {
      clusterId: { in: clusterIds },
      replacementRequestId: { in: refused.map(({ id }) => id) },
      endedAt: null,
    },
  });
  const clusters = await tx.cluster.findMany({
    where: { id: { in: clusterIds } },
    select: { restore: true },
  });
  return repairs > 0 || clusters.some(({ restore }) => restore !== null);
}
