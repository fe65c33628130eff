/** The invariants of workers that hold data. */
import type { ClusterSnapshot } from '../../../src/domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../../src/domain/planner/model/cluster-step';
import type { LocalVolume } from '../../../src/domain/storage/local-volumes';
import type { MemoryDatabase } from '../database/memory-database';
import { holdsData } from '../universe/local-volumes';
import type { Machine } from '../universe/machine';
import type { Action, Surroundings } from '../universe/talos-api';

/** The machines whose removal was seen to begin while their Node was Ready. */
const departing = new WeakSet<Machine>();

/** A working machine that holds data begins to leave only when the previous one is gone. */
export function dataDisksLeaveInTurn(
  { center }: Surroundings,
  step: ClusterStep,
  { machines, requests }: ClusterSnapshot,
): string | undefined {
  const seen = machines.find(({ hostname }) => hostname === step.target);
  const machine = center.machines.find((one) => one.id === seen?.id && holdsData(one));
  const isLeaving = requests.some(
    ({ id, deprovisionRequestedAt }) => id === seen?.requestId && deprovisionRequestedAt,
  );
  if (machine === undefined || !isLeaving || seen?.facts?.nodeReady !== true || !seen.history.healthyAt) {
    return undefined;
  }
  if (step.type !== 'DrainNode' || seen.drain !== undefined) {
    return undefined;
  }
  // A worker that has returned or was stranded has given up its turn.
  const begun = machines.filter(({ departure }) => ['Draining', 'Wiping'].includes(departure.state));
  const earlier = center.machines.find(
    (other) =>
      other !== machine && other.exists && departing.has(other) && begun.some(({ id }) => id === other.id),
  );
  departing.add(machine);
  return earlier && `${step.target} is drained while ${earlier.ref} is still leaving`;
}

/** An event has named a machine's volumes, or said that they are unknown, before it is wiped or destroyed. */
export function announcesWipes(
  { database }: { readonly database: MemoryDatabase },
  { kind, machine }: Action,
  [volume]: readonly LocalVolume[],
): string | undefined {
  if ((kind !== 'Reset' && kind !== 'Destroy') || volume === undefined) {
    return undefined;
  }
  const [cluster] = database.table('cluster').find({ where: { id: machine.clusterId } });
  const [row] = database.table('machine').find({ where: { id: machine.id } });
  const isAnnounced = database
    .table('event')
    .find({ where: { clusterId: machine.clusterId } })
    .some(
      ({ reason, message }) =>
        String(reason).startsWith('LocalVolumes') && String(message).startsWith(volume.node),
    );
  const hasRun = (row?.['history'] as { healthyAt?: string } | undefined)?.healthyAt !== undefined;
  return cluster?.['deleteRequestedAt'] === null && hasRun && !isAnnounced
    ? `${kind} on ${machine.ref} without an event that names ${volume.name}`
    : undefined;
}
