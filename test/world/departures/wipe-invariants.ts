/** The invariants of a leaving worker's wipe. */
import type { LocalVolume } from '../../../src/domain/storage/local-volumes';
import { isDeleting, listMachines, livingCluster, specOf } from '../universe/cluster-status';
import { holdsData } from '../universe/local-volumes';
import type { Machine } from '../universe/machine';
import type { Action } from '../universe/talos-api';
import type { World } from '../universe/world';
import { KNOWN_MS, type WorkerBefore } from '../workers/drain-invariant';

const isWipe = (world: World, { kind, machine }: Action): boolean =>
  (kind === 'Reset' || kind === 'Destroy') &&
  !machine.isForced &&
  livingCluster(world, machine.clusterId) !== undefined;

export function keepsWantedWorker(
  world: World,
  action: Action,
  { readySince }: WorkerBefore,
): string | undefined {
  const { kind, machine } = action;
  const because =
    isWipe(world, action) && readySince < Infinity ? world.withdrawals.whyStays(machine) : undefined;
  return because && `${kind} on ${machine.ref}, which works, although ${because}`;
}

/** Only a person's force or the cluster's deletion takes data that a budget or a health check holds. */
export function keepsHeldData(world: World, action: Action): string | undefined {
  const { kind, machine } = action;
  const { hold, ref } = machine;
  return holdsData(machine) &&
    hold !== undefined &&
    hold.until - hold.since >= KNOWN_MS &&
    isWipe(world, action)
    ? `${kind} on ${ref}, whose data ${hold.by} holds`
    : undefined;
}

/** A worker that has worked loses its claimed volumes at once only after a drain. Otherwise its provider keeps them. */
export function keepsClaimedVolumes(
  world: World,
  action: Action,
  [volume]: readonly LocalVolume[],
  { drain }: WorkerBefore,
): string | undefined {
  const { kind, machine } = action;
  if (volume === undefined || drain?.outcome !== undefined || !isWipe(world, action)) {
    return undefined;
  }
  const [row] = world.database.table('machine').find({ where: { id: machine.id } });
  const [request] = world.database.table('machineRequest').find({ where: { id: machine.requestId } });
  const hasWorked = (row?.['history'] as { healthyAt?: string } | undefined)?.healthyAt !== undefined;
  return hasWorked && (kind === 'Reset' || request?.['keepDisk'] !== true)
    ? `${kind} on ${machine.ref}, which was not drained, does not keep ${volume.name}`
    : undefined;
}

/** A provider without power operations keeps no disks, so only a person gives up the volumes of a repaired worker there. */
export function leavesVolumesToPeople(
  world: World,
  action: Action,
  [volume]: readonly LocalVolume[],
): string | undefined {
  const { kind, machine } = action;
  const { database, replacedOnRequest } = world;
  if (volume === undefined || !isWipe(world, action) || replacedOnRequest.has(volume.node)) {
    return undefined;
  }
  const [row] = database.table('machine').find({ where: { id: machine.id } });
  const [request] = database.table('machineRequest').find({ where: { id: machine.requestId } });
  const [provider] = database.table('provider').find({ where: { id: request?.['providerId'] } });
  const hasWorked = (row?.['history'] as { healthyAt?: string } | undefined)?.healthyAt !== undefined;
  const isRepaired = (request?.['departure'] as { reason?: string } | null | undefined)?.reason === 'Repair';
  return hasWorked &&
    isRepaired &&
    provider?.['supportsPower'] === false &&
    request?.['gateReason'] !== 'MachineGone'
    ? `${kind} on ${machine.ref} for a repair, although its provider cannot keep ${volume.name}`
    : undefined;
}

/** Records what holds each leaving worker. A hold neither begins nor ends while the worker is down. */
export function noteHolds(world: World): void {
  const { now } = world.clock;
  for (const machine of world.center.machines.filter((m) => m.isUp && m.readySince < Infinity)) {
    const by = findHolder(world, machine);
    const isHeld =
      by !== undefined &&
      listMachines(world, machine.clusterId).some((one) => one.id === machine.requestId && isDeleting(one));
    machine.hold = isHeld ? { by, since: machine.hold?.since ?? now, until: now } : undefined;
  }
}

function findHolder(world: World, machine: Machine): string | undefined {
  const { drain, clusterId } = machine;
  if (drain !== undefined) {
    return drain.isRefused === true ? 'a disruption budget' : undefined;
  }
  const fails = holdsData(machine) && world.center.failingChecks.has(clusterId);
  return fails && specOf(world, clusterId)?.healthChecks?.length ? 'a health check' : undefined;
}
