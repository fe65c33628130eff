/** A machine's power switch. Cutting the power ends the fault `hang`; a machine with the fault `die` stays off. */
import type { PowerSwitch } from '../../control-api/control-api-types';
import { bootsLinked } from '../../link/link-settings';
import { NO_FAULT } from '../faults';
import type { SimulatedMachine } from '../simulated-machine';

export async function switchPower(machine: SimulatedMachine, action: PowerSwitch): Promise<void> {
  const { record } = machine;
  if (action !== 'on' && record.power === 'on') {
    record.power = 'off';
    await machine.halt('kill');
    machine.fault = machine.fault.kind === 'hang' ? NO_FAULT : machine.fault;
  }
  if (action !== 'off' && record.power === 'off' && machine.fault.kind !== 'die' && !machine.disposed) {
    record.power = 'on';
    machine.powerOn();
  }
  machine.save();
}

/** Stands for a new boot medium with another join secret. */
export function replaceKernelArgs(
  machine: SimulatedMachine,
  kernelArgs: readonly string[] | undefined,
): void {
  const { record } = machine;
  if (kernelArgs !== undefined && record.power === 'off' && bootsLinked(record)) {
    record.kernelArgs = kernelArgs;
    machine.save();
  }
}
