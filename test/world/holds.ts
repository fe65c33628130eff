/** Incidents in which a person holds work back for a while. */
import { again, lasting, type IncidentTarget, type LivingCluster } from './incident-target';
import { listMachines } from './universe/cluster-status';

const MINUTE = 60_000;

type Switch = (isOn: boolean) => void | Promise<void>;

/** From one to forty minutes, mostly short. */
const forAWhile =
  (switchOf: (simulation: IncidentTarget, cluster: LivingCluster, luck: number) => Switch) =>
  (simulation: IncidentTarget, cluster: LivingCluster, luck: number): void | Promise<void> => {
    const { clock } = simulation.world;
    const set = switchOf(simulation, cluster, again(luck));
    const end = lasting(simulation, (1 + 39 * luck ** 2) * MINUTE);
    clock.after(end - clock.now, () => void set(false));
    return set(true);
  };

export const HOLDS = {
  pause: forAWhile(
    ({ orders }, { tenant, name }) =>
      (isOn) =>
        orders.setPause(tenant, name, isOn),
  ),

  freeze: forAWhile(({ world: { database, platformId } }) => (isOn) => {
    const freezes = database.table('platformFreeze');
    freezes.remove(undefined);
    if (isOn) {
      freezes.insert({ tenantId: platformId, by: 'operator', at: new Date(), reason: 'asked' });
    }
  }),

  holdUpgrade: forAWhile(
    ({ orders }, { tenant, name }) =>
      (isOn) =>
        orders.holdUpgrade(tenant, name, isOn ? 'paused' : 'resumed'),
  ),

  /** One machine is locked, or excluded from replacement. */
  protectMachine: forAWhile(({ world, commands }, { name }, luck) => {
    const machines = listMachines(world, world.clusterNamed(name)?.['id']);
    const machine = machines[Math.floor(luck * machines.length)];
    return (isOn) =>
      machine && commands.mark(machine, again(luck) < 0.5 && !machine.managed ? 'lock' : 'keep', isOn);
  }),
};
