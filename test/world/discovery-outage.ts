/** The machines cannot reach discovery for half an hour, while Quorate can. */
import type { IncidentTarget } from './incident-target';

const MINUTE = 60_000;

export function blockDiscovery(simulation: IncidentTarget): void {
  const { center, clock } = simulation.world;
  center.discoveryBlockedUntil = clock.now + 30 * MINUTE;
  simulation.faultsUntil = Math.max(simulation.faultsUntil, center.discoveryBlockedUntil);
}

/** A hidden member must be back in etcd after ten minutes. A registered one waits for discovery. */
export function rebootWithoutDiscovery(simulation: IncidentTarget): void {
  const { world } = simulation;
  const { center, clock, database } = world;
  const machine = center.machines.find((one) => one.exists && one.isControlPlane);
  if (machine === undefined) {
    return;
  }
  blockDiscovery(simulation);
  machine.reboot('fate');
  machine.lastFaultAt = clock.now;
  clock.after(10 * MINUTE, () => {
    const cluster = database.table('cluster').rows.find(({ id }) => id === machine.clusterId);
    const isBack = center.etcdOf(machine)?.connected.some(({ machineId }) => machineId === machine.id);
    if (cluster?.['hiddenNodes'] === true && isBack !== true) {
      world.break(`returnsWithoutDiscovery: ${machine.ref} is not back in etcd`);
    }
    if (isBack !== true && !JSON.stringify(cluster?.['explain']).includes('discovery service')) {
      world.break(`namesDiscovery: nothing says why ${machine.ref} is not back in etcd`);
    }
  });
}
