/** Keeps a person's restore in place from wiping the control plane long after it was requested or prepared. */
import { MINUTE_MS } from '../../shared/units';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import type { RestoreView } from '../model/stored/backups';
import { stayingControlPlane } from '../observe/etcd/control-plane-removals';
import { hasWipeBegun, REBUILD_ACTOR, unwipedMachines } from '../observe/etcd/observe-restore';
import { isWaitingRestore } from '../observe/etcd/waiting-restore';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { hasConfig } from '../observe/health/machine-health';
import { isUndoBackupUnderWay, UNDO_FRESH_MS, whyUnprotected } from './await-undo-backup';

/** How long the backup may stay unreadable. */
export const READ_LIMIT_MS = 15 * MINUTE_MS;
/** How long all obstacles together may delay the wipe. A safety backup that is under way has its own limits. */
const WAIT_LIMIT_MS = 60 * MINUTE_MS;

/** Whether the restore fails if it cannot begin in time. Any other has no alternative, so it keeps trying. */
export function hasTimeLimit({ cluster: { restore }, requests }: ClusterSnapshot): boolean {
  const isOfLostSite = restore?.onlyIfDown === true && requests.some(({ isAtLostSite }) => isAtLostSite);
  return isWaitingRestore(restore) && !isOfLostSite;
}

export function limitRestore(snapshot: ClusterSnapshot): ClusterStep | undefined {
  const { name, restore } = snapshot.cluster;
  if (restore === undefined || restore.by === REBUILD_ACTOR) {
    return undefined;
  }
  const delay = whyPostpone(snapshot, restore);
  if (delay !== undefined) {
    return step('PostponeRestore', name, delay, {});
  }
  const failure = hasTimeLimit(snapshot) ? whyFail(snapshot, restore) : undefined;
  return failure === undefined ? undefined : step('FailRestore', name, failure, {});
}

/** A hold can last for any time, so the restore is prepared again after it, and gets its full time. */
function whyPostpone(
  snapshot: ClusterSnapshot,
  { begunAt, preparingSince }: RestoreView,
): string | undefined {
  const { pause, freeze, recovery } = snapshot.cluster;
  const hold = (pause ?? freeze ?? recovery) === undefined ? undefined : 'the cluster is on hold';
  if (begunAt === undefined) {
    return preparingSince === undefined ? undefined : hold;
  }
  if (!isOldEtcdIntact(snapshot)) {
    return undefined;
  }
  const isStale = snapshot.now.getTime() - begunAt.getTime() >= UNDO_FRESH_MS;
  return hold ?? (isStale ? 'the wipe was delayed, and etcd may have newer data' : undefined);
}

/** Whether the restore has wiped nothing, and the etcd that it replaces accepts writes. */
function isOldEtcdIntact(snapshot: ClusterSnapshot): boolean {
  const unwiped = unwipedMachines(snapshot);
  const members = stayingControlPlane(snapshot).filter((machine) => !machine.gone && hasConfig(machine));
  return (
    !hasWipeBegun(snapshot) &&
    members.every((machine) => unwiped.includes(machine)) &&
    members.some(({ facts }) => facts?.etcd?.leaderId !== undefined)
  );
}

function whyFail(snapshot: ClusterSnapshot, restore: RestoreView): string | undefined {
  const { readFailure } = restore;
  if (readFailure !== undefined && readFailure.at.getTime() - readFailure.since.getTime() >= READ_LIMIT_MS) {
    return `the backup could not be read for ${READ_LIMIT_MS / MINUTE_MS} minutes: ${readFailure.message}`;
  }
  return whyUnprotected(snapshot, restore) ?? whyLate(snapshot, restore);
}

function whyLate(snapshot: ClusterSnapshot, restore: RestoreView): string | undefined {
  const { readFailure, preparingSince, checkedAt } = restore;
  // Verifying a large backup takes time, which does not count once it has succeeded.
  const since = preparingSince && (checkedAt ?? preparingSince);
  const isBackingUp = isUndoBackupUnderWay(snapshot, restore);
  if (since === undefined || isBackingUp || !hasTimedOut(snapshot, since, WAIT_LIMIT_MS)) {
    return undefined;
  }
  const cause = readFailure === undefined ? '' : `: ${readFailure.message}`;
  return `it could not begin within ${WAIT_LIMIT_MS / MINUTE_MS} minutes${cause}`;
}
