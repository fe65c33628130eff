/** A worker may wait for its removal without a limit, and no quota holds up a repair. So repairs must not pile up such workers. */
import { isLeavingAfterRepair } from '../../machines/departure';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { dataDiskDepartures, mayServeData } from '../observe/supply/observe-data-disks';
import { roomBesideRepaired } from '../observe/supply/observe-quota';

export function whyRepairWaits(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  if (!mayServeData(snapshot, machine)) {
    return whyDownWorkerWaits(snapshot, machine);
  }
  const ahead = dataDiskDepartures(snapshot).find(
    ({ machine: other }) => other.setId === machine.setId && mayServeData(snapshot, other),
  );
  if (ahead !== undefined) {
    return `${ahead.machine.hostname}, which holds data, is still leaving`;
  }
  return roomBesideRepaired(snapshot, machine) <= 0
    ? 'a repaired worker of the tenant is still leaving, and the quota allows no further worker'
    : undefined;
}

/** A worker that is down leaves at once, so its repair waits only for its own pool, and only beyond the quota's allowance. */
function whyDownWorkerWaits(snapshot: ClusterSnapshot, { setId }: MachineView): string | undefined {
  const held = snapshot.machines.find(
    (other) =>
      other.setId === setId &&
      isLeavingAfterRepair(other.departure) &&
      (other.departure.state === 'Stranded' || mayServeData(snapshot, other)) &&
      roomBesideRepaired(snapshot, other) < 0,
  );
  return held && `${held.hostname} is still leaving, and the quota allows no further worker`;
}
