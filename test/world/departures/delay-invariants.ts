/** The work that must end while budgets and health checks still refuse. It is judged once all other faults are over. */
import { isUnfinished, type StoredMove } from '../../../src/domain/planner/model/move-view';
import type { Condition } from '../../../src/domain/shared/condition';
import type { Row } from '../database/match-row';
import {
  hasMark,
  isDeleting,
  isReportedStranded,
  listMachines,
  machineBehind,
  specOf,
} from '../universe/cluster-status';
import type { World } from '../universe/world';

/** Describes the first such work that has not ended, as a violation. */
export function findDelay(world: World): string | undefined {
  const { database, center } = world;
  const refuses = ({ id, deleteRequestedAt }: Row): boolean =>
    deleteRequestedAt === null &&
    (center.failingChecks.has(id as string) ||
      center.machines.some((m) => m.clusterId === id && m.hasGuardedPod));
  return database
    .table('cluster')
    .rows.filter(refuses)
    .map((cluster) => countsDeadWorkerAsDown(world, cluster) ?? holdsOnlyItsWorker(world, cluster))
    .find((delay) => delay !== undefined);
}

/** A leaving worker without power is removed, or its tenant is told that its data disk stays. */
function countsDeadWorkerAsDown(world: World, { id }: Row): string | undefined {
  const dead = listMachines(world, id, 'worker').find(
    (one) => isDeleting(one) && machineBehind(world, one)?.isOff === true && !isReportedStranded(world, one),
  );
  return (
    dead && `countsDeadWorkerAsDown: ${dead.name} has no power, and its removal still waits: ${dead.message}`
  );
}

function holdsOnlyItsWorker(world: World, cluster: Row): string | undefined {
  const workers = listMachines(world, cluster['id'], 'worker').map((one) => machineBehind(world, one));
  const held = workers.find((machine) => machine?.hold !== undefined);
  if (held === undefined || workers.some((m) => m === undefined || m.isOff || m.isHung)) {
    return undefined;
  }
  const work = findReplacement(world, cluster) ?? findRotationOrMove(world, cluster);
  const { summary } = cluster['explain'] as { summary: string };
  return (
    work && `holdsOnlyItsWorker: ${work} does not end while ${held.hold?.by} holds ${held.ref}: ${summary}`
  );
}

function findReplacement(world: World, { id }: Row): string | undefined {
  const machine = listMachines(world, id, 'control-plane').find(
    (one) => machineBehind(world, one)?.isUp !== true || isDeleting(one) || hasMark(world, one.id, 'replace'),
  );
  const where = {
    clusterId: id,
    kind: { in: ['remediate', 'repair'] },
    requestedBy: 'operator',
    finishedAt: null,
  };
  const [operation] = world.database.table('operation').find({ where });
  return machine
    ? `the repair or replacement of ${machine.name}`
    : operation && "an operator's repair or replacement";
}

/**
 * A rotation waits for leaving workers if it replaces the discovery identity, and for a reboot that a check holds, because
 * a machine has only one config. A move waits for the Kubernetes upgrade of its own machines.
 */
function findRotationOrMove(world: World, { id, caRotation, move, conditions }: Row): string | undefined {
  const rotation = caRotation as { replaceDiscoveryIdentity?: boolean } | null;
  const awaitsReboot =
    world.center.failingChecks.has(id as string) &&
    (conditions as Condition[]).some(({ reason }) => reason === 'WaitingForReboot');
  if (rotation?.replaceDiscoveryIdentity === true || (rotation !== null && awaitsReboot)) {
    return undefined;
  }
  if (rotation !== null) {
    return 'the rotation';
  }
  return isUnfinished(move as StoredMove | null) && !awaitsUpgrade(world, id as string)
    ? 'the move'
    : undefined;
}

function awaitsUpgrade(world: World, clusterId: string): boolean {
  const spec = specOf(world, clusterId);
  return listMachines(world, clusterId, 'control-plane')
    .flatMap((one) => (isDeleting(one) ? [] : (machineBehind(world, one) ?? [])))
    .some((m) => Object.values(m.kubernetes.versions).some((version) => version !== spec?.kubernetesVersion));
}
