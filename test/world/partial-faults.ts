/**
 * Faults that make a live machine look dead. Unlike those in incidents.ts they last up to hours and hit any machine, also the
 * only one of a control plane. Most of them destroy nothing, so no acknowledged write may be lost.
 */
import type { Machine } from './universe/machine';
import type { IncidentTarget } from './incident-target';

const MINUTE = 60_000;

type Fault = (simulation: IncidentTarget, luck: number) => void;

/** From one minute to three hours, mostly short. The run does not end before the fault does. */
function endOf(simulation: IncidentTarget, luck: number): number {
  const end = simulation.world.clock.now + MINUTE * (1 + 179 * ((luck * 997) % 1) ** 3);
  simulation.faultsUntil = Math.max(simulation.faultsUntil, end);
  return end;
}

const onOne =
  (harm: (machine: Machine, end: number, simulation: IncidentTarget) => void): Fault =>
  (simulation, luck) => {
    const machines = simulation.world.center.machines.filter((m) => m.exists);
    const machine = machines[Math.floor(luck * machines.length)];
    if (machine !== undefined) {
      simulation.world.note('fate', machine.ref);
      harm(machine, endOf(simulation, luck), simulation);
    }
  };

function isolate(machine: Machine, end: number, { world }: IncidentTarget): void {
  Object.assign(machine, { cutFromPlatformUntil: end, lastFaultAt: world.clock.now });
}

export const PARTIAL_FAULTS = {
  hangTalosApi: onOne((machine, end, { world }) =>
    Object.assign(machine, { talosHangsUntil: end, lastFaultAt: world.clock.now }),
  ),
  isolateMachine: onOne(isolate),
  unlistMachine: onOne((machine, end) => (machine.unlistedUntil = end)),
  /** Its host is down and then comes back, with the machine's disk. */
  hostOutage: onOne((machine, end, { world: { clock } }) => {
    Object.assign(machine, { isOff: true, isBroken: true, awayBecause: 'fate', lastFaultAt: clock.now });
    clock.after(end - clock.now, () => {
      machine.isBroken = false;
      machine.powerOn();
    });
  }),
  isolatePlatform: (simulation, luck) => {
    const end = endOf(simulation, luck);
    simulation.world.center.machines.forEach((machine) => isolate(machine, end, simulation));
  },
  emptyInventory: (simulation, luck) => {
    const end = endOf(simulation, luck);
    simulation.world.center.machines.forEach((machine) => (machine.unlistedUntil = end));
  },
} satisfies Readonly<Record<string, Fault>>;

export type PartialFault = keyof typeof PARTIAL_FAULTS;
