/** Everything that a restore waits for before it wipes the control plane. */
import { confirmedPower } from '../../machines/machine-presence';
import { MINUTE_MS } from '../../shared/units';
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import type { RestoreView } from '../model/stored/backups';
import { findRevivedSurvivor } from '../observe/etcd/broken-pair';
import { findUnfenced, REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { awaitUndoBackup } from './await-undo-backup';
import { awaitWorkingRelease } from './await-working-release';

/** Returns the wait, and the steps that end it. Undefined once the obstacle has gone. */
type Obstacle = (snapshot: ClusterSnapshot, restore: RestoreView) => Decision | undefined;

/**
 * The obstacles, in the order in which they are cleared. The check of the backup starts the time limit of
 * `restore-limits.ts`, which bounds the later ones. The safety backup must stay last, or it would be stale at the wipe.
 */
const OBSTACLES: readonly Obstacle[] = [awaitFence, awaitBackupCheck, awaitWorkingRelease, awaitUndoBackup];

export function findRestoreObstacle(snapshot: ClusterSnapshot, restore: RestoreView): Decision | undefined {
  return OBSTACLES.map((obstacle) => obstacle(snapshot, restore)).find((found) => found !== undefined);
}

/**
 * Waits for the provider to destroy a lost machine before its cluster is rebuilt. Until then the rebuild can be
 * cancelled.
 */
function awaitFence(snapshot: ClusterSnapshot): Decision | undefined {
  const lost = findUnfenced(snapshot);
  if (lost === undefined) {
    return undefined;
  }
  const { hostname, history } = lost;
  const isBack = history.silentSince === undefined || confirmedPower(lost) === 'running';
  const back = isBack ? lost : findRevivedSurvivor(snapshot);
  return {
    steps: [],
    followUps: back ? [step('CancelRebuild', back.hostname, 'the machine is running again', {})] : [],
    holds: `${hostname} is being fenced for a rebuild`,
    waiting: [{ on: hostname, cause: 'Fencing' }],
  };
}

/** A read that hangs occupies the cluster's reconcile, so other work gets this time between two of them. */
const READ_AGAIN_MS = MINUTE_MS;

/** The rebuild of an only member skips the check: it has no data left to lose, and can use an older backup. */
const needsBackupCheck = ({ by, isFromSurvivor }: RestoreView): boolean =>
  by !== REBUILD_ACTOR || isFromSurvivor === true;

function awaitBackupCheck({ cluster, now }: ClusterSnapshot, restore: RestoreView): Decision | undefined {
  const { checkedAt, readFailure: failure } = restore;
  if (checkedAt !== undefined || !needsBackupCheck(restore)) {
    return undefined;
  }
  const on = cluster.name;
  const isDue = failure === undefined || now.getTime() - failure.at.getTime() >= READ_AGAIN_MS;
  return {
    steps: [],
    followUps: isDue ? [step('CheckRestoreBackup', on, 'verifying the backup before the restore', {})] : [],
    // A failure is among the lasting waits.
    waiting: [{ on, cause: 'RestoreCheck' }],
  };
}
