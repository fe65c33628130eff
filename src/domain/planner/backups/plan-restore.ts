/**
 * Restores etcd from a backup. The whole control plane is wiped first, so that the old etcd cannot run beside the new
 * one. One machine is then bootstrapped from the snapshot.
 */
import { announceWipe } from '../disruption/announce-wipe';
import { formatTime } from '../../shared/format-time';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { stayingControlPlane } from '../observe/etcd/control-plane-removals';
import { nodeNameOf } from '../../machines/reported-names';
import { unwipedMachines } from '../observe/etcd/observe-restore';
import { detectQuorumLoss, LOST_AFTER_MS } from '../observe/etcd/quorum-loss';
import { needsNodeSync } from '../observe/changes/observe-rotation';
import { awaitsExtensionCas } from '../observe/changes/observe-extension-cas';
import { CURRENT_CA_LIMIT_MS, whoLacksCurrentCa } from './await-current-ca';
import { undoBackupState } from './await-undo-backup';
import { chooseKeptForRestore } from './keep-for-restore';
import { findRestoreObstacle } from './restore-obstacles';
import { isEtcdGivenUp, isWaitingRestore } from '../observe/etcd/waiting-restore';
import { discardedByRestore } from '../observe/etcd/unfit-for-restore';

/** A machine's reset call is considered lost, and is repeated, if the machine is still up after this time. */
const RESET_AGAIN_MS = 5 * 60_000;

const NOT_BEGUN = 'a restore is waiting to begin';

/** Starting a restore has top priority: it makes all plans for the old etcd obsolete. */
export function planRestoreStart(snapshot: ClusterSnapshot): Decision {
  const { restore, name, backup } = snapshot.cluster;
  if (restore === undefined || restore.begunAt !== undefined) {
    return NOTHING;
  }
  const obstacle = findRestoreObstacle(snapshot, restore);
  if (obstacle !== undefined) {
    return isEtcdGivenUp(restore) ? { holds: NOT_BEGUN, ...obstacle } : obstacle;
  }
  const because = `restoring etcd to the backup from ${formatTime(restore.takenAt)}`;
  const undo = undoBackupState(snapshot, restore) === 'Taken' ? backup?.newest : undefined;
  const fields = { keptRequestIds: chooseKeptForRestore(snapshot), ...(undo && { undoBackupId: undo.id }) };
  return { steps: [{ ...step('BeginRestore', name, because, fields), disruptive: true }], waiting: [] };
}

/** A restore that waits lets repairs go on, but no rollout or upgrade. */
export const holdForRestore = ({ cluster }: ClusterSnapshot): Decision =>
  isWaitingRestore(cluster.restore) ? { ...NOTHING, holds: NOT_BEGUN } : NOTHING;

/** Wipes the control plane for a restore, except for machines that are already being removed. */
export function planRestoreWipe(snapshot: ClusterSnapshot): Decision {
  const { cluster, now } = snapshot;
  const { restore, bootstrappedAt } = cluster;
  if (restore?.begunAt === undefined) {
    return NOTHING;
  }
  if (bootstrappedAt !== undefined) {
    return planRestoreEnd(snapshot);
  }
  const discarded = discardedByRestore(snapshot);
  const staying = new Set(
    stayingControlPlane(snapshot)
      .filter((m) => !discarded.includes(m))
      .map(({ id }) => id),
  );
  const unwiped = unwipedMachines(snapshot);
  const isSent = ({ resetSentAt }: MachineView): boolean =>
    resetSentAt !== undefined && now.getTime() - resetSentAt.getTime() < RESET_AGAIN_MS;
  const toReset = unwiped.filter(
    (m) =>
      staying.has(m.id) && m.facts?.contact === 'configured' && !(isSent(m) && isSince(m, restore.begunAt)),
  );
  return {
    steps: [],
    followUps: [
      ...discarded.map(({ hostname, requestId = '' }) =>
        step('RequestDeprovision', hostname, 'its Talos image has failed or was given up', { requestId }),
      ),
      ...toReset.map((m) =>
        step('ResetMachine', m.hostname, 'etcd must be restored from a backup', {
          machineId: m.id,
          ...announceWipe(snapshot, m),
        }),
      ),
    ],
    holds: `etcd is being restored to the backup from ${formatTime(restore.takenAt)}`,
    waiting: unwiped.map((m) => ({ on: m.hostname, cause: 'RestoreWipe' })),
  };
}

const isSince = ({ resetSentAt }: MachineView, begunAt: Date | undefined): boolean =>
  resetSentAt !== undefined && begunAt !== undefined && resetSentAt >= begunAt;

/** Ends the restore by removing the Nodes of deleted machines, which the backup brought back. */
function planRestoreEnd(snapshot: ClusterSnapshot): Decision {
  const { machines, cluster, now } = snapshot;
  const via = machines.find(
    (m) => !m.gone && m.role === 'control-plane' && m.facts?.kubernetesReady === true,
  );
  const living = new Set(machines.filter((m) => !m.gone).map(nodeNameOf));
  if (via === undefined) {
    return planRestoreFailure(snapshot);
  }
  if (needsNodeSync(snapshot)) {
    return waitFor({ on: cluster.name, cause: 'RestoreCleanup', stale: 'bootstrap tokens' });
  }
  if (awaitsExtensionCas(snapshot)) {
    return waitFor({ on: cluster.name, cause: 'RestoreCleanup', stale: 'client CAs' });
  }
  const lacking = whoLacksCurrentCa(snapshot, via);
  if (
    lacking !== undefined &&
    now.getTime() - (cluster.bootstrappedAt ?? now).getTime() < CURRENT_CA_LIMIT_MS
  ) {
    return waitFor({ on: cluster.name, cause: 'RestoreAwaitsCa', lacking });
  }
  const staleNodes = (cluster.restore?.formerNodes ?? []).filter((name) => !living.has(name));
  const fields = { viaMachineId: via.id, staleNodes, ...(lacking !== undefined && { lacksCa: lacking }) };
  return {
    ...NOTHING,
    followUps: [step('EndRestore', cluster.name, 'the Kubernetes API is available again', fields)],
  };
}

/** A restore whose etcd is lost before it serves can never end, and would keep another from being requested. */
function planRestoreFailure(snapshot: ClusterSnapshot): Decision {
  const { cluster, now } = snapshot;
  const { since = now } = detectQuorumLoss(snapshot) ?? {};
  const because = 'the restored etcd lost its quorum before the Kubernetes API was available';
  return now.getTime() - since.getTime() < LOST_AFTER_MS
    ? NOTHING
    : { ...NOTHING, followUps: [step('AbandonRestore', cluster.name, because, { isLost: true })] };
}
