/** A machine as the control API shows it. */
import { bootsLinked } from '../link/link-settings';
import type { SimulatedMachine } from '../machine/simulated-machine';
import type { MachineState, MachineView } from './control-api-types';

export function viewOf(machine: SimulatedMachine, address: string): MachineView {
  const { record } = machine;
  return {
    ref: record.ref,
    machineId: record.machineId,
    requestId: record.requestId,
    site: record.site,
    host: record.host ?? 'host-1',
    state: stateOf(machine),
    stage: machine.stage,
    hostname: machine.hostname,
    cpus: record.cpus,
    memoryBytes: record.memoryBytes,
    diskBytes: record.diskBytes,
    ...(record.dataDiskBytes !== undefined && { dataDiskBytes: record.dataDiskBytes }),
    talosVersion: machine.talosVersion,
    schematicId: machine.schematicId,
    addresses: [address],
    talosEndpoint: `${address}:${record.ports.talos}`,
    kubernetesEndpoint: `${address}:${record.ports.kubernetes}`,
    ...(machine.kube?.backend && { kubernetes: machine.kube.backend.choice }),
    ...(bootsLinked(record) && { linked: true }),
    fault: machine.fault,
    simulated: true,
  };
}

export function stateOf(machine: SimulatedMachine): MachineState {
  if (machine.record.power === 'off' || machine.record.diskWiped) {
    return 'stopped';
  }
  if (machine.stage === 'maintenance') {
    return 'maintenance';
  }
  return machine.config === undefined ? 'booting' : 'configured';
}
