/** Upgrades that are interrupted between the installer and the reboot. */
import { lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import type { Machine } from '../universe/machine';

const MINUTE = 60_000;

type Interruption = (simulation: IncidentTarget, machine: Machine, cluster: LivingCluster) => void;

const loseAnswer: Interruption = (simulation, machine) => {
  machine.talosHangsUntil = lasting(simulation, 20_000);
};

const losePeer: Interruption = (simulation, machine) => {
  const { center, clock } = simulation.world;
  const peer = center.machines.find(
    (m) => m !== machine && m.clusterId === machine.clusterId && m.isControlPlane,
  );
  Object.assign(peer ?? {}, { cutFromPlatformUntil: lasting(simulation, MINUTE), lastFaultAt: clock.now });
};

const INTERRUPTIONS: Readonly<Record<string, Interruption>> = {
  'the reboot is postponed for quorum': losePeer,
  "the installer's answer is lost": loseAnswer,
  'the server dies': ({ world }) => {
    world.crashRates.deaths = 1;
    world.clock.after(100, () => (world.crashRates.deaths = 0));
  },
  'the reboot is postponed, and the target version is raised': (simulation, machine, cluster) => {
    losePeer(simulation, machine, cluster);
    void simulation.orders.change(cluster.tenant, cluster.name, (spec) => ({
      ...spec,
      talosVersion: '1.13.9',
    }));
  },
  'the reboot is postponed, and the rollout is paused for a while': (simulation, machine, cluster) => {
    const { orders, world } = simulation;
    losePeer(simulation, machine, cluster);
    void orders.holdUpgrade(cluster.tenant, cluster.name, 'paused');
    lasting(simulation, 11 * MINUTE);
    world.clock.after(10 * MINUTE, () => void orders.holdUpgrade(cluster.tenant, cluster.name, 'resumed'));
  },
  'the answer is lost, and the machine reboots by itself': (simulation, machine, cluster) => {
    loseAnswer(simulation, machine, cluster);
    simulation.world.clock.after(10_000, () => {
      machine.reboot('fate');
      machine.lastFaultAt = simulation.world.clock.now;
    });
  },
};
export const INTERRUPTION_NAMES: readonly string[] = Object.keys(INTERRUPTIONS);

/** Upgrades the first cluster to Talos 1.13.8, and interrupts the first machine whose installer ends. */
export async function interruptUpgrade(simulation: IncidentTarget, luck: number): Promise<void> {
  const { world, orders } = simulation;
  const [cluster] = simulation.clusters;
  const interrupt = Object.values(INTERRUPTIONS)[Math.floor(luck * INTERRUPTION_NAMES.length)];
  if (cluster === undefined || interrupt === undefined) {
    return;
  }
  const machines = world.center.machines.filter(
    (m) => m.clusterId === world.clusterNamed(cluster.name)?.['id'],
  );
  for (const machine of machines) {
    machine.slots.afterInstall = (): void => {
      machines.forEach(({ slots }) => (slots.afterInstall = undefined));
      interrupt(simulation, machine, cluster);
    };
  }
  lasting(simulation, 5 * MINUTE);
  await orders.change(cluster.tenant, cluster.name, (spec) => ({ ...spec, talosVersion: '1.13.8' }));
}
