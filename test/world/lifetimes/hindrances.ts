/** What can stand in the way of a renewal for months. Each returns what ends it. */
import type { IncidentTarget, LivingCluster } from '../incident-target';

type End = () => Promise<void>;
type Switch = (simulation: IncidentTarget, cluster: LivingCluster, isOn: boolean) => unknown;

const onEachCluster =
  (set: Switch) =>
  async (simulation: IncidentTarget): Promise<End> => {
    const setAll = async (isOn: boolean): Promise<void> => {
      await Promise.all(simulation.clusters.map(async (cluster) => set(simulation, cluster, isOn)));
    };
    await setAll(true);
    return () => setAll(false);
  };

export const HINDRANCES = {
  pause: onEachCluster(({ orders }, { tenant, name }, isOn) => orders.setPause(tenant, name, isOn)),
  freeze: onEachCluster(({ world: { database, platformId } }, _cluster, isOn) => {
    const freezes = database.table('platformFreeze');
    freezes.remove(undefined);
    if (isOn) {
      freezes.insert({ tenantId: platformId, by: 'operator', at: new Date(), reason: 'asked' });
    }
  }),
  fullProvider: onEachCluster(({ world }, _cluster, isOn) => {
    world.agentFaultsOf(world.site('metal')).isFull = isOn;
  }),
  brokenSuccessors: ({ world }: IncidentTarget): Promise<End> => {
    const { machines } = world.center;
    const { length } = machines;
    let isOn = true;
    world.onCommit.push(() => {
      for (const machine of isOn ? machines.slice(length) : []) {
        machine.crashed = 'scheduler';
      }
    });
    return Promise.resolve(async () => void (isOn = false));
  },
};

export type Hindrance = keyof typeof HINDRANCES;
