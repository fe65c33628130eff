/** Incidents in which an operator's repair of one etcd voter coincides with the failure of another. */
import type { RequestedRepair } from '../../src/domain/machines/repair';
import type { IncidentTarget, LivingCluster } from './incident-target';
import type { Machine } from './universe/machine';

const SECOND = 1_000;
const OUTAGE_MS = 240 * SECOND;

/** The voters of a cluster that can lose one, if all of them are healthy. */
export function healthyVoters(
  { world: { center, database } }: IncidentTarget,
  { name }: LivingCluster,
): readonly Machine[] {
  const clusterId = database.table('cluster').find({ where: { name } })[0]?.['id'];
  const machines = center.machines.filter((m) => m.clusterId === clusterId && m.exists && m.isControlPlane);
  const etcd = machines[0] && center.etcdOf(machines[0]);
  const voters = machines.filter(({ id }) => etcd?.connected.some(({ machineId }) => machineId === id));
  return voters.length >= 3 && voters.length === etcd?.voters.length ? voters : [];
}

export function takeDown({ world }: IncidentTarget, machine: Machine | undefined): void {
  if (machine !== undefined) {
    world.note('fate', machine.ref);
    machine.reboot('fate', OUTAGE_MS);
    machine.lastFaultAt = world.clock.now;
  }
}

const repair = (
  { orders }: IncidentTarget,
  { tenant, name }: LivingCluster,
  kind: RequestedRepair,
  machine: Machine | undefined,
): Promise<void> =>
  orders.repair(tenant, name, kind, (all) => all.find((one) => one.name === machine?.config?.hostname));

/** One voter fails, and half a minute later an operator asks to restart another. */
export function repairAfterFault(simulation: IncidentTarget, cluster: LivingCluster, luck: number): void {
  const [failing, healthy] = healthyVoters(simulation, cluster);
  takeDown(simulation, failing);
  simulation.world.clock.after(
    30 * SECOND,
    () => void repair(simulation, cluster, luck < 0.5 ? 'reboot' : 'power-cycle', healthy),
  );
}

/** An operator asks to power-cycle one voter, and another fails before the provider's agent reconnects. */
export function faultAfterPowerCycleOrder(simulation: IncidentTarget, cluster: LivingCluster): Promise<void> {
  const { clock, agentFaults } = simulation.world;
  const [healthy] = healthyVoters(simulation, cluster);
  agentFaults.forEach((faults) => (faults.awayUntil = Math.max(faults.awayUntil, clock.now + 35 * SECOND)));
  clock.after(10 * SECOND, () =>
    takeDown(
      simulation,
      healthyVoters(simulation, cluster).find((one) => one !== healthy),
    ),
  );
  return repair(simulation, cluster, 'power-cycle', healthy);
}
