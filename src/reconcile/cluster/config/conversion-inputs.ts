/** During a conversion, each control-plane machine keeps the settings with which it was created. */
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { hasOutage } from '../../../domain/machines/machine-outages';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';

export const awaitsConversion = ({ conversion }: ClusterRow, { requestId = '' }: MachineRow): boolean =>
  conversion?.exposedRequestIds.includes(requestId) === true;

/** The rows from which the machine's config is made. */
export function rowsForMachine(
  rows: ClusterRows,
  { role }: MachineSetView,
  machine: MachineRow,
): ClusterRows {
  const { cluster } = rows;
  if (cluster.conversion === undefined || role !== 'control-plane') {
    return rows;
  }
  const own = awaitsConversion(cluster, machine) ? { isConverting: false } : { hiddenNodes: true };
  return { ...rows, cluster: { ...cluster, ...own } };
}

/** Whether a member without konnectivity still serves, and so overwrites the endpoints of the `kubernetes` Service. */
export const writesOwnEndpoints = ({ cluster, machines }: ClusterRows): boolean =>
  !usesKonnectivity({ ...cluster, isConverting: false }) &&
  machines.some(
    (machine) =>
      awaitsConversion(cluster, machine) &&
      !machine.gone &&
      machine.removal?.leftAt === undefined &&
      !hasOutage(machine, 'serving'),
  );
