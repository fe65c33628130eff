/** Writes a cluster's move and its placement, which is the provider of its control plane's request set. */
import { json, readNullable } from '../../../database/statements/json-columns';
import { recoveryMove, SiteLoss } from '../../../domain/moves/lost-site';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { StoredMove } from '../../../domain/planner/model/move-view';
import type { MachineRequestSet, Prisma } from '../../../generated/prisma/client';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';

type Tx = Prisma.TransactionClient;

export async function advanceMove(
  tx: Tx,
  cluster: ClusterRow,
  { state, message, isTenantCause, placeWith, conversion }: StepOf<'AdvanceMove'>,
  at: Date,
): Promise<void> {
  const { id } = cluster;
  const stored = await lockPlannedMove(tx, cluster);
  if (stored === undefined) {
    return;
  }
  if (conversion !== undefined) {
    await tx.cluster.update({ where: { id }, data: { conversion: json(conversion) }, select: { id: true } });
  }
  const move = { ...stored, state, message, isTenantCause, since: at.toISOString() };
  switch (placeWith) {
    case undefined:
      return writeMove(tx, id, move);
    case 'target':
      await writeMove(tx, id, { ...move, formerProviderId: await findFormerProvider(tx, id, move) });
      return place(tx, id, move.providerId);
    case 'former':
      await writeMove(tx, id, move);
      return placeWithFormer(tx, id, move);
    case 'successor':
      return placeWithSuccessor(tx, id, move.lostProviderId, move, at);
  }
}

export async function timeMove(tx: Tx, cluster: ClusterRow, since: Date | undefined): Promise<void> {
  const stored = await lockPlannedMove(tx, cluster);
  if (stored !== undefined) {
    await writeMove(tx, cluster.id, { ...stored, since: since?.toISOString() });
  }
}

/** Locks the cluster's row, and returns its move. */
export async function lockMove(tx: Tx, id: string): Promise<StoredMove | undefined> {
  const row = await tx.cluster.update({
    where: { id },
    data: { version: { increment: 0 } },
    select: { move: true },
  });
  return readNullable(row, 'move', StoredMove);
}

/** Undefined if an operator has replaced the move since the step was planned. */
async function lockPlannedMove(tx: Tx, { id, move }: ClusterRow): Promise<StoredMove | undefined> {
  const stored = await lockMove(tx, id);
  return stored?.at === move?.at.toISOString() && stored?.providerId === move?.providerId
    ? stored
    : undefined;
}

export async function writeMove(tx: Tx, id: string, move: StoredMove): Promise<void> {
  await tx.cluster.update({ where: { id }, data: { move: json(move) }, select: { id: true } });
}

/** Replaces the cluster's move by one to the successor of a lost provider. Nothing if that provider is not lost. */
export async function placeWithSuccessor(
  tx: Tx,
  clusterId: string,
  lostProviderId: string | undefined,
  before: StoredMove | undefined,
  at: Date,
): Promise<void> {
  const loss = lostProviderId === undefined ? undefined : await lossOf(tx, lostProviderId);
  if (lostProviderId !== undefined && loss !== undefined) {
    const move = { ...recoveryMove(lostProviderId, loss, at), leftRunning: before?.leftRunning };
    await writeMove(tx, clusterId, move);
    await place(tx, clusterId, loss.providerId);
  }
}

/** Without a former provider that works, the placement stays, or follows the declaration if its provider is lost. */
async function placeWithFormer(tx: Tx, clusterId: string, move: StoredMove): Promise<void> {
  const providerId =
    (await findFormerProvider(tx, clusterId, move)) ?? (await lossOf(tx, move.providerId))?.providerId;
  if (providerId !== undefined) {
    await place(tx, clusterId, providerId);
  }
}

/** Another provider than the move's that has supplied a machine of the control plane, and is neither lost nor deleted. */
async function findFormerProvider(tx: Tx, clusterId: string, move: StoredMove): Promise<string | undefined> {
  const requestSet = await findPlacement(tx, clusterId);
  const requests = await tx.machineRequest.findMany({
    where: { clusterId, requestSetId: requestSet?.id ?? clusterId, machineId: { not: null } },
    orderBy: { id: 'asc' },
  });
  const staying = requests.filter(({ deprovisionRequestedAt }) => deprovisionRequestedAt === null);
  const candidates = [...staying, ...requests]
    .map(({ providerId }) => providerId)
    .concat(move.formerProviderId ?? [])
    .filter((id) => id !== move.providerId);
  const providers = await tx.provider.findMany({ where: { id: { in: candidates } } });
  return candidates.find((candidate) => providers.some(({ id, loss }) => id === candidate && loss === null));
}

export async function lossOf(tx: Tx, providerId: string): Promise<SiteLoss | undefined> {
  const provider = await tx.provider.findUnique({ where: { id: providerId } });
  return readNullable(provider, 'loss', SiteLoss);
}

export async function findPlacement(tx: Tx, clusterId: string): Promise<MachineRequestSet | null> {
  const set = await tx.machineSet.findFirst({ where: { clusterId, sourceKind: 'managed' } });
  return set && tx.machineRequestSet.findUnique({ where: { machineSetId: set.id } });
}

async function place(tx: Tx, clusterId: string, providerId: string): Promise<void> {
  const requestSet = await findPlacement(tx, clusterId);
  if (requestSet !== null) {
    const data = { providerId, version: { increment: 1 } };
    await tx.machineRequestSet.updateMany({ where: { id: requestSet.id }, data });
  }
}
