/** Incidents that hold a worker's removal, that begin one, and that meet one while it waits. */
import type { ClusterSpec, HealthCheckSpec } from '../../../src/domain/clusters/cluster-spec';
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import {
  hasMark,
  isDeleting,
  listMachines,
  machineBehind,
  type ListedMachine,
} from '../universe/cluster-status';
import type { Machine } from '../universe/machine';
import { withOtherClass } from '../workers/roll-pool';
import { volumesOn } from '../universe/local-volumes';

const MINUTE = 60_000;
/** The time for a removal to reach what holds it, or for Quorate to act on an incident. */
const EFFECT_MS = 8 * MINUTE;

const REPLICA_CHECK: HealthCheckSpec = {
  name: 'replicas',
  content: 'spec: {template: {spec: {containers: [{name: check, image: check}]}}}',
  intervalSeconds: 60,
};

interface Target extends IncidentTarget, LivingCluster {
  readonly clusterId: string;
}

type Incident<T> = (target: T, luck: number) => void | Promise<void>;

/** These incidents must meet each other, so all of them happen to the first cluster. */
const inFirstCluster =
  (happen: Incident<Target>): Incident<IncidentTarget> =>
  (simulation, luck) => {
    const [cluster] = simulation.clusters;
    const clusterId = cluster && (simulation.world.clusterNamed(cluster.name)?.['id'] as string | undefined);
    if (cluster === undefined || clusterId === undefined) {
      return undefined;
    }
    lasting(simulation, EFFECT_MS);
    simulation.world.withdrawals.noteBaseline(clusterId);
    return happen({ ...simulation, ...cluster, clusterId }, luck);
  };

const pick = <T>(items: readonly T[], luck: number): T | undefined => items[Math.floor(luck * items.length)];

/** Takes any worker if none is leaving. */
const toLeavingWorker = (
  happen: (target: Target, worker: ListedMachine, luck: number) => void | Promise<void>,
): Incident<IncidentTarget> =>
  inFirstCluster((target, luck) => {
    const workers = listMachines(target.world, target.clusterId, 'worker');
    const leaving = workers.filter((one) => isDeleting(one) || hasMark(target.world, one.id, 'replace'));
    const worker = pick(leaving, luck) ?? pick(workers, luck);
    return worker && happen(target, worker, again(luck));
  });

const resized = (spec: ClusterSpec, resize: (size: number) => number): ClusterSpec => ({
  ...spec,
  workers: spec.workers.map(({ source, ...pool }) => ({
    ...pool,
    source:
      source.kind === 'class' && typeof source.size === 'number' && source.autoscale === undefined
        ? { ...source, size: resize(source.size) }
        : source,
  })),
});

/** The size of the pool that these incidents are drawn for. */
export const POOL_SIZE = 2;

function cutPower({ world }: Target, worker: ListedMachine): Machine | undefined {
  const machine = machineBehind(world, worker);
  world.note('fate', worker.name);
  return (
    machine &&
    Object.assign(machine, { isOff: true, isBroken: true, awayBecause: 'fate', lastFaultAt: world.clock.now })
  );
}

export const DEPARTURE_INCIDENTS = {
  /** A budget refuses to evict the pods of today's workers, until after all other faults. */
  guardPods: inFirstCluster(({ world, clusterId, atRelease }) => {
    for (const machine of world.center.machines.filter(
      (m) => m.clusterId === clusterId && m.readySince < Infinity,
    )) {
      machine.hasGuardedPod = true;
      atRelease.push(() => (machine.hasGuardedPod = false));
    }
  }),

  /** The template gets a health check, which fails for as long. */
  failHealthCheck: inFirstCluster(({ world: { center }, orders, tenant, name, clusterId, atRelease }) => {
    center.failingChecks.add(clusterId);
    atRelease.push(() => center.failingChecks.delete(clusterId));
    return orders.change(tenant, name, (spec) => ({ ...spec, healthChecks: [REPLICA_CHECK] }));
  }),

  scaleDown: inFirstCluster(({ orders, tenant, name }, luck) =>
    orders.change(tenant, name, (spec) => resized(spec, (size) => (luck < 0.7 ? Math.max(0, size - 1) : 0))),
  ),

  scaleBack: inFirstCluster(async ({ world, orders, tenant, name, clusterId }) => {
    await orders.change(tenant, name, (spec) => resized(spec, (size) => Math.max(size, POOL_SIZE)));
    world.withdrawals.noteChangeBack(clusterId);
  }),

  /** There are two classes, so a second change is a change back. */
  changeClass: inFirstCluster(async ({ world, orders, tenant, name, clusterId }) => {
    await orders.change(tenant, name, (spec) => withOtherClass(spec, tenant));
    world.withdrawals.noteChangeBack(clusterId);
  }),

  replaceWorker: inFirstCluster(async ({ world, commands, clusterId }, luck) => {
    const worker = pick(listMachines(world, clusterId, 'worker'), luck);
    await (worker && commands.replace(worker));
  }),

  /** The protection outlasts the budgets and health checks. */
  protectWorker: toLeavingWorker(({ world, commands, atRelease }, worker) => {
    atRelease.push(() => world.clock.after(EFFECT_MS, () => void commands.mark(worker, 'keep', false)));
    return commands.mark(worker, 'keep', true);
  }),

  /** A lock holds up rollouts, so it ends with the faults. */
  lockWorker: toLeavingWorker(({ world, commands }, worker, luck) => {
    world.clock.after(luck * EFFECT_MS, () => void commands.mark(worker, 'lock', false));
    return commands.mark(worker, 'lock', true);
  }),

  /** Any other force abandons the machine at its provider, so the tenant forces only a worker that is held. */
  forceDeleteWorker: toLeavingWorker(({ world, commands }, worker) =>
    machineBehind(world, worker)?.hold === undefined ? undefined : commands.forceDelete(worker),
  ),

  cutWorkerPower: toLeavingWorker((target, worker, luck) => {
    const machine = cutPower(target, worker);
    if (machine !== undefined) {
      target.world.clock.after(luck * (EFFECT_MS - MINUTE), () => {
        machine.isBroken = false;
        machine.powerOn();
      });
    }
  }),

  /** The power never returns, and the disks are intact. */
  loseWorkerPower: toLeavingWorker((target, worker) => void cutPower(target, worker)),

  loseClaimHolder: inFirstCluster((target) => {
    const { world, clusterId } = target;
    const holder = listMachines(world, clusterId, 'worker').find((worker) => {
      const machine = machineBehind(world, worker);
      return machine !== undefined && volumesOn(machine).length > 0;
    });
    if (holder !== undefined) {
      cutPower(target, holder);
    }
  }),

  replaceControlPlaneMachine: inFirstCluster(async ({ world, commands, clusterId, name }, luck) => {
    const machine = pick(listMachines(world, clusterId, 'control-plane'), luck);
    const isFirst = [...world.replacedOnRequest].every(
      (one) => !one.startsWith(name) || one.includes('workers'),
    );
    const held = world.center.machines.find((m) => m.clusterId === clusterId && m.isReachable && m.hold);
    if (machine && (await commands.replace(machine)) === 'REPLACEMENT_PENDING' && isFirst && held) {
      world.break(
        `holdsOnlyItsWorker: the replacement of ${machine.name} is refused while ${held.ref} is held`,
      );
    }
  }),
} satisfies Readonly<Record<string, Incident<IncidentTarget>>>;
