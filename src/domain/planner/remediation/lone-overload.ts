/** The members share their load, so an overload of only one of them may be a leak, which a reboot ends. */
import { DAY_MS } from '../../shared/units';
import { whyNotHealthy } from '../disruption/disruption-safety';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { awaitsResize, overloadedMachines } from '../observe/health/observe-overload';

/** An overload that begins within this time after a repair's reboot shows that the reboot did not help. */
const OVERLOAD_RELAPSE_MS = DAY_MS;

/** Whether the machine alone is overloaded while its peers serve, and no reboot has been tried. The caller checks quorum. */
export const needsOverloadReboot = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  overloadedMachines(snapshot).every((overloaded) => overloaded === machine) &&
  whyNotHealthy(snapshot, machine) === undefined &&
  !awaitsResize(snapshot, machine) &&
  isRebootUntried(machine);

function isRebootUntried({ repair, history: { overloadedSince } }: MachineView): boolean {
  // An overload that an earlier release found has no start, so upgrading Quorate reboots no machine.
  if (overloadedSince === undefined) {
    return false;
  }
  if (repair?.action !== 'Reboot' && repair?.action !== 'PowerCycle') {
    return true;
  }
  // A requested reboot from before the overload says nothing about what helps against it.
  const relapseMs = repair.request === undefined ? OVERLOAD_RELAPSE_MS : 0;
  return overloadedSince.getTime() - repair.at.getTime() > relapseMs;
}
