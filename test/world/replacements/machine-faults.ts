/** The ways in which one machine of a replacement fails. */
import type { Machine } from '../universe/machine';
import type { World } from '../universe/world';

const FAULTS = {
  destroyed: (machine) => (machine.exists = false),
  hangs: (machine) => (machine.isHung = true),
  stops: (machine) => (machine.isOff = true),
  breaks: (machine) => Object.assign(machine, { isOff: true, isBroken: true }),
  reboots: (machine) => machine.reboot('fate', 60_000),
} satisfies Readonly<Record<string, (machine: Machine) => unknown>>;

export type MachineFault = keyof typeof FAULTS;
export const MACHINE_FAULTS = Object.keys(FAULTS) as MachineFault[];

export function failMachine(world: World, machine: Machine | undefined, fault: MachineFault): void {
  if (machine !== undefined) {
    world.note('fate', machine.ref, fault);
    FAULTS[fault](machine);
    Object.assign(machine, { awayBecause: 'fate', lastFaultAt: world.clock.now });
  }
}
