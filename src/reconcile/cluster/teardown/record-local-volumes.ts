/** Records the local volumes that are about to be wiped. An API server that fails does not hold up the removal. */
import { nodeNameOf } from '../../../domain/machines/reported-names';
import type { Wiping } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import { describeVolumes, type LocalVolume } from '../../../domain/volumes/local-volumes';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

export async function recordLocalVolumes(
  tools: StepTools,
  { machineId, viaMachineId }: NonNullable<Wiping['wipes']>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const all = viaMachineId === undefined ? undefined : await tryToList(tools, rows, viaMachineId);
  const volumes = all?.filter(({ node }) => node === nodeNameOf(machine));
  if (volumes === undefined) {
    const message = `${machine.hostname}: wiping the machine, which may hold local volumes; the Kubernetes API did not list them`;
    await tools.store.recordEvent(lease, { type: 'Warning', reason: 'LocalVolumesUnknown', message });
  } else if (volumes.length > 0) {
    const message = `${machine.hostname}: wiping its local volumes: ${describeVolumes(volumes)}`;
    await tools.store.recordEvent(lease, { type: 'Warning', reason: 'LocalVolumesWiped', message });
  }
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
