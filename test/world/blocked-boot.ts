/** A machine reboots, and an extension service then does not start for hours. The machine works, so nothing may repair it. */
import { again, lasting, type IncidentTarget } from './incident-target';

const MINUTE = 60_000;
/** `BootTimeout` in Talos, after which the machine reboots. */
const BOOT_TIMEOUT_MS = 70 * MINUTE;

export function blockBoot(simulation: IncidentTarget, luck: number): void {
  const { world } = simulation;
  const workers = world.center.machines.filter((m) => m.isUp && m.config?.role === 'worker');
  const machine = workers[Math.floor(luck * workers.length)];
  if (machine === undefined) {
    return;
  }
  world.note('fate', machine.ref);
  machine.bootWaitsUntil = lasting(simulation, MINUTE * (25 + 100 * again(luck)));
  const reboot = (): void => {
    if (machine.isUp && machine.config !== undefined && world.clock.now < machine.bootWaitsUntil) {
      machine.reboot('fate');
      machine.lastFaultAt = world.clock.now;
      world.clock.after(BOOT_TIMEOUT_MS, reboot);
    }
  };
  reboot();
}
