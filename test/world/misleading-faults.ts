/** Incidents that make a working machine look failed to one probe, to its provider or to Kubernetes. */
import { lasting, type IncidentTarget, type LivingCluster } from './incident-target';
import type { Machine } from './universe/machine';

const MINUTE = 60_000;

type Fault = (simulation: IncidentTarget, luck: number) => void | Promise<void>;
type Harm = (
  machine: Machine,
  luck: number,
  simulation: IncidentTarget,
  owner: LivingCluster,
) => ReturnType<Fault>;

/** Picks a machine that has a config. */
const onOne =
  (harm: Harm): Fault =>
  (simulation, luck) => {
    const { world, clusters } = simulation;
    const machines = world.center.machines.filter((m) => m.exists && m.config !== undefined);
    const machine = machines[Math.floor(luck * machines.length)];
    const row = world.database.table('cluster').rows.find(({ id }) => id === machine?.clusterId);
    const owner = clusters.find(({ name }) => name === row?.['name']);
    if (machine === undefined || owner === undefined) {
      return undefined;
    }
    world.note('fate', machine.ref);
    return harm(machine, (luck * 997) % 1, simulation, owner);
  };

export const MISLEADING_FAULTS = {
  /** The cluster is deleted just as its machines stop answering, for up to 90 seconds. */
  silenceDuringDeletion: onOne(({ clusterId }, luck, simulation, { tenant, name }) => {
    const end = lasting(simulation, MINUTE * (0.25 + 1.25 * luck));
    for (const machine of simulation.world.center.machines.filter((m) => m.clusterId === clusterId)) {
      machine.cutFromPlatformUntil = Math.max(machine.cutFromPlatformUntil, end);
    }
    return simulation.orders.delete(tenant, name);
  }),

  /** Its provider denies that it exists, and two minutes later it is unreachable: mostly for 80 seconds, else longer. */
  providerDeniesMachine: onOne((machine, luck, simulation) => {
    const { clock } = simulation.world;
    machine.deniedUntil = lasting(simulation, 12 * MINUTE);
    clock.after(2 * MINUTE, () => {
      const end = clock.now + (luck < 0.7 ? 80_000 : 7 * MINUTE);
      machine.cutFromPlatformUntil = Math.max(machine.cutFromPlatformUntil, end);
      machine.lastFaultAt = clock.now;
    });
  }),

  /** A tenant deletes its Node, and a webhook rejects the new one for up to an hour. */
  blockNode: onOne((machine, luck, simulation) => {
    machine.lacksNode = true;
    machine.nodeRejectedUntil = lasting(simulation, MINUTE * (10 + 50 * luck));
  }),

  /** Its Talos API hangs, and its API server serves but is often too slow for an ordinary probe. */
  slowMachine: onOne((machine, luck, simulation) => {
    machine.slowUntil = lasting(simulation, MINUTE * (10 + 30 * luck));
    machine.talosHangsUntil = Math.max(machine.talosHangsUntil, machine.slowUntil);
    machine.lastFaultAt = simulation.world.clock.now;
  }),

  /** A tenant has a control-plane machine replaced while no provider answers. */
  replaceWithoutProvider: onOne((_machine, luck, simulation, { tenant, name }) => {
    const { world, orders } = simulation;
    const end = lasting(simulation, MINUTE * (3 + 12 * luck));
    world.agentFaults.forEach((faults) => (faults.awayUntil = end));
    return orders.replace(tenant, name);
  }),

  /** Its Talos API hangs as a backup of its cluster begins, which takes up to 20 minutes. */
  hangDuringBackup: onOne((machine, luck, simulation, { tenant, name }) => {
    const { backups, clock } = simulation.world;
    const { clusterId } = machine;
    const until = lasting(simulation, MINUTE * (8 + 12 * luck));
    machine.talosHangsUntil = Math.max(machine.talosHangsUntil, lasting(simulation, 25 * MINUTE));
    machine.lastFaultAt = clock.now;
    machine.lacksNode = true;
    backups.runUntil({ clusterId, tenantId: tenant.id, clusterName: name }, until);
  }),
} satisfies Readonly<Record<string, Fault>>;

export type MisleadingFault = keyof typeof MISLEADING_FAULTS;
