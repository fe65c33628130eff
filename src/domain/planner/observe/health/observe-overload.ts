/**
 * Finds the control-plane machines that have too little memory for their API server. The load is in etcd, so a reboot, a
 * new machine of the same size and a restore would all bring it back.
 */
import { hasOutage } from '../../../machines/machine-outages';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';

export const OVERLOADED = 'Overloaded';
export const OUT_OF_MEMORY = 'the API server keeps running out of memory';

/** A machine that is unreachable has a fault of its own. So has one whose etcd fails while memory is free. */
export const isOverloaded = (machine: MachineView): boolean =>
  machine.history.overloadedAt !== undefined &&
  !machine.gone &&
  !hasOutage(machine, 'talos') &&
  (!hasOutage(machine, 'etcd') || machine.history.outages?.memory !== undefined);

export const overloadedMachines = (snapshot: ClusterSnapshot): readonly MachineView[] =>
  activeMachines(snapshot).filter(isOverloaded);
