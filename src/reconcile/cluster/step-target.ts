/** Looks up the machine set, machine, address and credentials that a step refers to. */
import type { ClusterSecrets } from '../ports/cluster-secrets';
import type { ConfiguredTarget } from '../ports/talos-machines';
import type { ClusterRows, MachineRow } from './cluster-rows';

export function findSet(rows: ClusterRows, setId: string): ClusterRows['sets'][number] {
  const set = rows.sets.find((s) => s.id === setId);
  if (set === undefined) {
    throw new Error('the plan names a set that its snapshot does not have');
  }
  return set;
}

export function findMachine(rows: ClusterRows, machineId: string): MachineRow {
  const machine = rows.machines.find((m) => m.id === machineId);
  if (machine === undefined) {
    throw new Error('the plan names a machine that its snapshot does not have');
  }
  return machine;
}

export async function targetOf(
  { secrets }: { readonly secrets: ClusterSecrets },
  rows: ClusterRows,
  machine: MachineRow,
): Promise<ConfiguredTarget> {
  const { talosEndpoint, kubernetesEndpoint } = machine;
  const { role } = findSet(rows, machine.setId);
  const place = { machineId: machine.id, talosEndpoint, kubernetesEndpoint };
  return { ...place, role, secrets: await secrets.load(rows.cluster.id, rows.cluster.secretsRevision) };
}
