/** Which of a pool's workers hold claimed local volumes. They leave last. */
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isWorking } from '../health/observe-node';

export const worksWithClaims = (snapshot: ClusterSnapshot, machine: MachineView | undefined): boolean =>
  machine !== undefined &&
  snapshot.sets.some(
    ({ id, turnover }) => id === machine.setId && turnover?.claims?.holders.includes(machine.hostname),
  ) &&
  isWorking(snapshot, machine);
