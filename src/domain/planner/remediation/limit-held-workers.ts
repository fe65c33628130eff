/** A worker may wait for its removal without a limit, and no quota holds up a repair. So repairs must not pile up such workers. */
import { isRevocable } from '../../machines/departure';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { dataDiskDepartures, mayServeData } from '../observe/supply/observe-data-disks';
import { roomBesideRepaired } from '../observe/supply/observe-quota';

/** A worker that is down leaves at once, so its repair waits only for its own pool, and only beyond the quota's allowance. */
export function whyRepairWaits(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const mayBeHeld = mayServeData(snapshot, machine);
  const ahead = dataDiskDepartures(snapshot).find(
    ({ machine: other }) => mayBeHeld && other.setId === machine.setId && mayServeData(snapshot, other),
  );
  if (ahead !== undefined) {
    return `${ahead.machine.hostname}, which holds data, is still leaving`;
  }
  const usesUpQuota = (other: MachineView): boolean =>
    mayBeHeld
      ? roomBesideRepaired(snapshot, other) <= 0
      : other.setId === machine.setId && roomBesideRepaired(snapshot, other) < 0;
  const held = snapshot.machines.find(
    (other) =>
      isRevocable(other.departure) &&
      (other.departure.state === 'Stranded' || mayServeData(snapshot, other)) &&
      usesUpQuota(other),
  );
  return held && `${held.hostname} is still leaving, and the quota allows no further worker`;
}
