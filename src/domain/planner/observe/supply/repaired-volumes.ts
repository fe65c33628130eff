/**
 * Nobody has agreed to lose the claimed local volumes of a machine that Quorate replaces by itself. Its provider keeps its
 * disks, and if it cannot, the machine stays until a person forces its removal.
 */
import { isLeavingAfterRepair } from '../../../machines/departure';
import { mayHoldVolumes } from '../../../storage/local-volumes';
import {
  requestOf,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { mayHoldClaims } from './observe-claims';

/** Whether a control-plane machine's volumes are listed when it has left etcd. A restore has its own rules for disks. */
export function mayLoseVolumesUnasked(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { cluster, remediations } = snapshot;
  const { requestId, history, removal } = machine;
  const isAutomatic =
    remediations.some((one) => one.requestId === requestId && one.isRequested !== true) ||
    cluster.failedChanges?.release?.replacement?.oldRequestId === requestId ||
    removal?.failedAt !== undefined;
  return (
    requestId !== undefined &&
    isAutomatic &&
    cluster.restore === undefined &&
    history.healthyAt !== undefined &&
    mayHoldVolumes(cluster, machine)
  );
}

type Member = Pick<MachineView, 'removal' | 'gone' | 'drainSkipAsked' | 'resetSentAt'>;

/** Whether a control-plane machine that has left etcd must not be reset. */
export const keepsMemberVolumes = ({ removal, drainSkipAsked, resetSentAt }: Member): boolean =>
  removal?.volumesKeptAt !== undefined && (drainSkipAsked ?? resetSentAt) === undefined;

/** Whether such a machine waits for a person, because its provider would delete its disks with it. */
export const isMemberLeftToPerson = (machine: Member, request: MachineRequestView | undefined): boolean =>
  keepsMemberVolumes(machine) &&
  !machine.gone &&
  request?.keepsNoDisks === true &&
  request.gateOpenedAt === undefined;

/** The same for a worker. A replacement that a person requested has named the volumes in its preview. */
export function isWorkerLeftToPerson(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, requestId, history, gone, drainSkipAsked } = machine;
  return (
    isLeavingAfterRepair(departure) &&
    requestOf(snapshot, requestId)?.keepsNoDisks === true &&
    !snapshot.remediations.some((one) => one.requestId === requestId && one.isRequested === true) &&
    !gone &&
    drainSkipAsked === undefined &&
    history.healthyAt !== undefined &&
    mayHoldClaims(snapshot, machine)
  );
}
