/**
 * A careless cluster-autoscaler. It calls the real pool store at random, and ignores the annotation that protects a Node, so
 * that only the server's own checks keep machines safe.
 */
import { providerIdOf } from '../../../src/domain/autoscaling/autoscaler-identity';
import type { NodeGroup } from '../../../src/domain/planner/autoscaling/node-groups';
import {
  cancelGrowth,
  growPool,
  removeNodes,
  type NamedNode,
  type Scaling,
} from '../../../src/domain/planner/autoscaling/scale-pool';
import type { ClusterSnapshot } from '../../../src/domain/planner/model/cluster-snapshot';
import { DomainError } from '../../../src/domain/shared/errors';
import { PoolRepository } from '../../../src/modules/autoscaling/pool.repository';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import { volumesOn } from '../universe/local-volumes';
import type { Machine } from '../universe/machine';
import { SETTINGS } from '../universe/server';
import type { World } from '../universe/world';

const MINUTE = 60_000;
const RANGE = { min: 0, max: 3 };
/** How long the autoscaler keeps calling. */
const ACTIVE_MS = 20 * MINUTE;
const TICK_MS = 10_000;

/** The worker is down for an upgrade or a repair. The autoscaler always tries to remove such a machine. */
const isRestarting = ({ exists, config, isUp, awayBecause }: Machine): boolean =>
  exists && config?.role === 'worker' && !isUp && awayBecause === 'asked';

/** Makes the cluster's pool autoscaled, or adds such a pool, and starts its autoscaler. */
export async function autoscale(simulation: IncidentTarget, { tenant, name }: LivingCluster): Promise<void> {
  const { world, orders } = simulation;
  const { clock, random, database } = world;
  const store = new PoolRepository(database.system, SETTINGS);
  const end = clock.now + ACTIVE_MS;
  simulation.faultsUntil = Math.max(simulation.faultsUntil, end);
  const loop = (): void => {
    const id = database.table('cluster').find({ where: { name } })[0]?.['id'] as string | undefined;
    if (id === undefined || clock.now >= end) {
      return;
    }
    clock.after(TICK_MS, loop);
    if (!world.center.machines.some((m) => m.clusterId === id && isRestarting(m)) && !random.chance(0.15)) {
      return;
    }
    store
      .change(id, (pools) =>
        pools?.groups[0] ? call(world, pools.snapshot, pools.groups[0]) : { changes: [] },
      )
      .catch((error: unknown) => {
        // The simulated database fails transactions, and the rules refuse with a DomainError.
        if (!/deadlock|connection was lost/.test(String(error)) && !(error instanceof DomainError)) {
          world.break(`an autoscaler's call failed: ${String((error as Error).stack)}`);
        }
      });
  };
  clock.after(MINUTE, loop);
  await orders.autoscale(tenant, name, RANGE);
}

function call(world: World, snapshot: ClusterSnapshot, group: NodeGroup): Scaling {
  const { random, center } = world;
  const restarting = center.machines.filter((m) => m.clusterId === snapshot.cluster.id && isRestarting(m));
  const isRestarted = (id: string): boolean => restarting.some((m) => m.nodeProviderId === id);
  const luck = group.instances.some(({ id }) => isRestarted(id)) ? 1 : random.roll();
  if (luck < 0.4) {
    return noted(world, growPool(group, random.between(1, 2)));
  }
  if (luck < 0.5) {
    return checked(world, cancelGrowth(snapshot, group, -1), []);
  }
  // An instance without a Node is named by its ID.
  const nodes = group.instances.map(({ id }) => ({
    name: center.machines.find((m) => m.nodeProviderId === id)?.config?.hostname ?? id,
    providerId: id,
  }));
  const named = nodes.filter(({ providerId }) => isRestarted(providerId) || random.chance(0.3));
  const storage = center.machines.flatMap((machine) => {
    const { config, hasDataDisk } = machine;
    const isListed = !hasDataDisk || random.chance(0.8);
    return config
      ? { hostname: config.hostname, hasDataDisk, volumes: isListed ? volumesOn(machine) : undefined }
      : [];
  });
  return checked(world, removeNodes(snapshot, group, named, storage), named);
}

function noted(world: World, scaling: Scaling): Scaling {
  scaling.changes.forEach(({ event }) => world.note('autoscaler', event?.message ?? ''));
  return scaling;
}

/** Compares the removals with what is really happening to their machines. */
function checked(world: World, scaling: Scaling, named: readonly NamedNode[]): Scaling {
  const removed = scaling.changes.flatMap(({ remove = [] }) => remove);
  for (const machine of world.center.machines.filter((m) => m.exists && removed.includes(m.requestId))) {
    machine.isNamedForScaleDown = true;
    const why = whyMustStay(machine, named);
    if (why !== undefined) {
      world.break(
        `scalesDownSafely: the autoscaler removed ${machine.config?.hostname ?? machine.ref}, ${why}`,
      );
    }
  }
  return noted(world, scaling);
}

function whyMustStay(machine: Machine, named: readonly NamedNode[]): string | undefined {
  const { config, requestId } = machine;
  if (config === undefined) {
    return undefined;
  }
  if (
    !named.some(({ name, providerId }) => name === config.hostname && providerId === providerIdOf(requestId))
  ) {
    return 'whose Node it did not drain';
  }
  if (volumesOn(machine).length > 0) {
    return 'which holds a claimed volume';
  }
  return isRestarting(machine) ? 'which is down for an upgrade or a repair' : undefined;
}

/** Describes the autoscaled pools whose machines differ from their target, or whose Nodes lack their provider IDs. */
export function unsettledPools({ database, center }: World): string[] {
  return database
    .table('machineSet')
    .rows.filter(({ source }) => 'autoscale' in (source as object))
    .flatMap(({ clusterId, replicas }) => {
      const wanted = database
        .table('machineRequest')
        .find({ where: { clusterId, deprovisionRequestedAt: null } });
      const workers = center.machines.filter(
        (m) => m.exists && m.config?.role === 'worker' && wanted.some(({ id }) => id === m.requestId),
      );
      const known = workers.filter((m) => m.nodeProviderId === providerIdOf(m.requestId));
      return workers.length === replicas && known.length === replicas
        ? []
        : `a pool with a target of ${String(replicas)} has ${workers.length} workers, ${known.length} with a provider ID`;
    });
}
