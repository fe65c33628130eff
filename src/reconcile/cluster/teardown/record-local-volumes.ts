/** Records machines' local volumes, before one is chosen for removal and before its wipe. A failed listing fails no step. */
import { nodeNameOf } from '../../../domain/machines/reported-names';
import type { StepOf, Wiping } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import { describeVolumes, type LocalVolume } from '../../../domain/storage/local-volumes';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { findMachine, findSet, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

export async function recordLocalVolumes(
  tools: StepTools,
  { machineId, viaMachineId }: NonNullable<Wiping['wipes']>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const volumes = await volumesOf(tools, rows, machine, viaMachineId);
  if (volumes === undefined) {
    const message = `${machine.hostname}: wiping the machine, which may hold local volumes; the Kubernetes API did not list them`;
    await tools.store.recordEvent(lease, { type: 'Warning', reason: 'LocalVolumesUnknown', message });
  } else if (volumes.length > 0) {
    const message = `${machine.hostname}: wiping its local volumes: ${describeVolumes(volumes)}`;
    await tools.store.recordEvent(lease, { type: 'Warning', reason: 'LocalVolumesWiped', message });
  }
}

/** The volumes are listed only once, because the member's successor waits meanwhile. */
export async function recordLeft(
  tools: StepTools,
  { machineId, listsVolumes }: StepOf<'RecordLeft'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const volumes = listsVolumes ? await volumesOf(tools, rows, machine, listsVolumes.viaMachineId) : [];
  if (volumes?.every(({ claim }) => claim === undefined) === true) {
    return tools.store.recordLeft(lease, machineId, tools.now(), false);
  }
  const why =
    volumes === undefined
      ? 'the Kubernetes API did not list its local volumes'
      : `it has local volumes: ${describeVolumes(volumes)}`;
  const isLeft = rows.requests.some(({ id, keepsNoDisks }) => id === machine.requestId && keepsNoDisks);
  const fate = isLeft
    ? 'it stays until you force its removal'
    : 'its provider is asked to keep its disks for a day';
  const message = `${machine.hostname}: the machine is not wiped, and ${fate}, because ${why}`;
  return tools.store
    .withEvent({ type: 'Warning', reason: 'LocalVolumesKept', message })
    .recordLeft(lease, machineId, tools.now(), true);
}

async function volumesOf(
  tools: StepTools,
  rows: ClusterRows,
  machine: MachineRow,
  viaMachineId: string | undefined,
): Promise<readonly LocalVolume[] | undefined> {
  const all = viaMachineId === undefined ? undefined : await tryToList(tools, rows, viaMachineId);
  return all?.filter(({ node }) => node === nodeNameOf(machine));
}

export async function listClaims(
  tools: StepTools,
  { setId, viaMachineId }: StepOf<'ListClaims'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const volumes = await tryToList(tools, rows, viaMachineId);
  const triedAt = tools.now().getTime();
  if (volumes === undefined) {
    const { holders = [], failures = 0 } = findSet(rows, setId).turnover?.claims ?? {};
    return tools.store.recordClaims(lease, setId, { holders, triedAt, failures: failures + 1 });
  }
  const nodes = new Set(volumes.flatMap(({ node, claim }) => (claim === undefined ? [] : node)));
  const holders = rows.machines
    .filter((machine) => machine.setId === setId && nodes.has(nodeNameOf(machine)))
    .map(({ hostname }) => hostname);
  return tools.store.recordClaims(lease, setId, { holders, triedAt });
}

async function tryToList(
  tools: StepTools,
  rows: ClusterRows,
  viaMachineId: string,
): Promise<readonly LocalVolume[] | undefined> {
  try {
    return await tools.nodes.listLocalVolumes(await targetOf(tools, rows, findMachine(rows, viaMachineId)));
  } catch (error) {
    if (!(error instanceof DomainError)) {
      throw error;
    }
    return undefined;
  }
}
