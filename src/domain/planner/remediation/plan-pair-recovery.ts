/**
 * Recovers a control plane that lost one of its two etcd members, whatever size it is to have. It power-cycles the silent
 * machine, and backs up the other. Only if the provider confirms that the first stays off is etcd restored from that
 * backup.
 */
import { confirmedPower } from '../../machines/machine-presence';
import { awaitBackup, awaitRunningBackup } from '../disruption/await-backup';
import { NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import { isProtected, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { findBrokenPair, findRevivedSurvivor, type BrokenPair } from '../observe/etcd/broken-pair';
import { whyKeepData } from '../observe/etcd/last-copy';
import { findUnfenced, hasWipeBegun, unwipedMachines } from '../observe/etcd/observe-restore';
import { REPAIR_WAIT_MS } from './plan-repair';
import { survivorOf } from '../observe/etcd/backup-survivor';
import { mayHoldVolumes } from '../../storage/local-volumes';

export function planPairRecovery(snapshot: ClusterSnapshot): Decision {
  const pair = findBrokenPair(snapshot);
  if (pair === undefined) {
    return NOTHING;
  }
  const backup = backUpSurvivor(snapshot, pair);
  const next = mayRepair(snapshot, pair.lost)
    ? (powerCycle(snapshot, pair) ?? rebuild(snapshot, pair))
    : NOTHING;
  return { steps: next.steps, followUps: backup.steps, waiting: [...backup.waiting, ...next.waiting] };
}

/** Whether the platform will restore the cluster without a person, and without the loss of its writes. */
export function rebuildsFromSurvivor(snapshot: ClusterSnapshot): boolean {
  const pair = findBrokenPair(snapshot);
  const { backup, spec } = snapshot.cluster;
  return (
    pair?.isDataComplete === true &&
    mayRepair(snapshot, pair.lost) &&
    !isProtected(pair.other) &&
    !mayHoldVolumes(snapshot.cluster, pair.other) &&
    isOff(pair.lost) &&
    backup?.failures === 0 &&
    spec.features.backupIntervalSeconds > 0
  );
}

/** Keeps a survivor that serves again, until its wipe. While the lost machine exists, `CancelRebuild` keeps both. */
export function withdrawSurvivorRestore(snapshot: ClusterSnapshot): ClusterStep | undefined {
  const { name, restore } = snapshot.cluster;
  const revived = findRevivedSurvivor(snapshot);
  if (revived === undefined) {
    return undefined;
  }
  const isInTime =
    restore?.begunAt === undefined
      ? findUnfenced(snapshot) === undefined
      : unwipedMachines(snapshot).includes(revived) && !hasWipeBegun(snapshot);
  return isInTime ? step('WithdrawRestore', name, `${revived.hostname} has served again`, {}) : undefined;
}

const mayRepair = ({ requests }: ClusterSnapshot, lost: MachineView): boolean =>
  !isProtected(lost) &&
  lost.remediationPaused !== true &&
  requests.some(({ id, isAtLostSite }) => id === lost.requestId && isAtLostSite !== true);

const isOff = (lost: MachineView): boolean => lost.gone || confirmedPower(lost) === 'stopped';

/** The backup also serves a restore that a person requests. */
function backUpSurvivor(
  snapshot: ClusterSnapshot,
  { other, since, isDataComplete }: BrokenPair,
): Contribution {
  const backup = isDataComplete ? awaitBackup(snapshot, 'request', since) : undefined;
  if (backup === undefined) {
    return NOTHING;
  }
  // Any other request since the failure, such as a user's, finds no member to back up.
  const { cluster, now } = snapshot;
  const isAsked = backup.steps.length === 0 && survivorOf(cluster.backup ?? {}, now) === other.id;
  const because = `backing up ${other.hostname}, which has etcd's data`;
  const ask = step('AskForBackup', cluster.name, because, { occasion: 'request', survivorId: other.id });
  return { steps: isAsked ? [] : [ask], waiting: backup.waiting };
}

/** etcd has no quorum anyway, so a power cycle interrupts nothing. Undefined once it was tried, or if it cannot help. */
function powerCycle(
  snapshot: ClusterSnapshot,
  { lost, other, isDataComplete }: BrokenPair,
): Contribution | undefined {
  const { id: machineId, hostname, repair, history, gone, power } = lost;
  const { now } = snapshot;
  if (gone || power === undefined || (history.memberId === undefined && !isDataComplete)) {
    return undefined;
  }
  if (repair?.action === 'PowerCycle' && repair.at >= (history.silentSince ?? now)) {
    return now.getTime() - repair.at.getTime() < REPAIR_WAIT_MS.PowerCycle ? NOTHING : undefined;
  }
  if (confirmedPower(lost) === undefined) {
    return NOTHING;
  }
  const because = `the machine is unreachable, and ${other.hostname} has no quorum without it; power-cycling it`;
  const cycle = step('RepairMachine', hostname, because, { machineId, action: 'PowerCycle', checkedAt: now });
  return awaitRunningBackup(snapshot, hostname) ?? { steps: [{ ...cycle, disruptive: true }], waiting: [] };
}

function rebuild(
  snapshot: ClusterSnapshot,
  { lost, other, since, isDataComplete }: BrokenPair,
): Contribution {
  const restoreFrom = snapshot.cluster.backup?.newest;
  const hasAllWrites = isDataComplete && restoreFrom !== undefined && restoreFrom.takenAt >= since;
  if (!hasAllWrites || !isOff(lost) || whyKeepData(snapshot, lost) !== undefined) {
    return NOTHING;
  }
  // No API server can tell whether it has claimed volumes.
  if (mayHoldVolumes(snapshot.cluster, other)) {
    return waitFor({ on: other.hostname, cause: 'RestoreWipesVolumes' });
  }
  if (isProtected(other)) {
    return waitFor({ on: other.hostname, cause: 'ProtectedFromRestore' });
  }
  const because = `the machine is lost, so etcd is restored from the backup that ${other.hostname} has just made`;
  const fields = { requestId: lost.requestId ?? '', restoreFrom };
  return {
    steps: [{ ...step('RebuildFromSurvivor', lost.hostname, because, fields), disruptive: true }],
    waiting: [],
  };
}
