/** Talos cannot be installed for a while. The simulation has no link, so this also writes what the link would record. */
import type { IncidentTarget } from './incident-target';

const MINUTE = 60_000;
/** Long enough for a pause to end, or for the restart of the last machine that failed. */
const AFTERMATH_MS = 60 * MINUTE;

export function failInstalls(simulation: IncidentTarget, luck: number): void {
  const { world } = simulation;
  const { center, clock, database } = world;
  center.installsFailUntil = clock.now + (5 + luck * 40) * MINUTE;
  simulation.faultsUntil = Math.max(simulation.faultsUntil, center.installsFailUntil);
  const callLink = (): void => {
    for (const machine of center.machines.filter((one) => one.isUp)) {
      // Anyone with the old secret of an etcd member can make the same call.
      if (machine.lacksIdentity || machine.memberId !== undefined) {
        database.table('machineRequest').change({ id: machine.requestId }, { lostJoinAt: new Date() });
      }
    }
    if (clock.now < center.installsFailUntil + AFTERMATH_MS) {
      clock.after(MINUTE, callLink);
    }
  };
  callLink();
}

/** Also demands that no machine is replaced, so it suits only a scenario without other faults. */
export function failInstallsAlone(simulation: IncidentTarget, luck: number): void {
  const { world } = simulation;
  const { center, clock, database } = world;
  failInstalls(simulation, luck);
  clock.after(center.installsFailUntil - clock.now, () => {
    if (!database.table('machineRequest').rows.some((row) => row['joinRevision'] !== 0)) {
      world.break('retriesInstall: no machine was restarted with a fresh secret');
    }
    if (database.table('remediation').rows.length > 0) {
      world.break('retriesInstall: a machine was replaced, although its successor fails in the same way');
    }
  });
}
