/**
 * Replaces a member that a Talos release has broken. The planners in `membership` let its successor take over, as in a
 * resize. This file records that successor, and rebuilds an only member that does not serve.
 */
import { hasOutage } from '../../machines/machine-outages';
import { awaitBackup } from '../disruption/await-backup';
import { whyNotInstall } from '../disruption/plan-install';
import { NOTHING, type Contribution, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { findReleaseReplacement, type ReleaseReplacement } from '../observe/changes/release-replacement';
import { failedRelease } from '../observe/changes/standing-failures';

export function planReleaseReplacement(snapshot: ClusterSnapshot): Decision {
  const replacement = findReleaseReplacement(snapshot);
  if (replacement === undefined) {
    return NOTHING;
  }
  const { old, release, isRebuild } = replacement;
  const followUps = recordSuccessor(snapshot, replacement);
  const { steps, waiting } = isRebuild && followUps.length === 0 ? rebuild(snapshot, replacement) : NOTHING;
  return {
    steps,
    followUps,
    waiting: [{ on: old.hostname, cause: 'ReplacingForRelease', to: release }, ...waiting],
  };
}

function recordSuccessor(
  { cluster }: ClusterSnapshot,
  { old, release, request }: ReleaseReplacement,
): ClusterStep[] {
  const failure = failedRelease(cluster);
  if (failure === undefined || request === undefined || failure.replacement?.requestId === request.id) {
    return [];
  }
  const replacement = { oldRequestId: old.requestId ?? '', requestId: request.id };
  const failedChanges = { ...cluster.failedChanges, release: { ...failure, replacement } };
  const because = `${old.hostname} does not work with Talos ${failure.talosVersion}, and cannot be rolled back to ${release}`;
  return [step('RecordFailedChanges', old.hostname, because, { failedChanges, event: 'ReplacingMember' })];
}

/** No client writes without an API server. The restore verifies the backup in full, and ends if the member serves again. */
function rebuild(snapshot: ClusterSnapshot, replacement: ReleaseReplacement): Contribution {
  const { old, release } = replacement;
  const { restore, backup, strays } = snapshot.cluster;
  const since = rebuildableSince(snapshot, replacement);
  if (since === undefined || restore !== undefined || strays.length > 0) {
    return NOTHING;
  }
  const restoreFrom = backup?.newest;
  if (restoreFrom === undefined || restoreFrom.takenAt < since) {
    return awaitBackup(snapshot, 'request', since, 'the rebuild') ?? NOTHING;
  }
  const because = `the machine does not serve, so its latest backup is restored on a new one with Talos ${release}`;
  const rebuilding = step('RebuildOnSuccessor', old.hostname, because, { restoreFrom });
  return { steps: [{ ...rebuilding, disruptive: true }], waiting: [] };
}

/** Since when the member has been confirmed not to serve, and its successor has existed. A silent one may serve unseen. */
function rebuildableSince(
  snapshot: ClusterSnapshot,
  { old, successor }: ReleaseReplacement,
): Date | undefined {
  const stoppedAt = hasOutage(old, 'kubernetes') ? old.history.outages?.kubernetes?.since : undefined;
  const isReady =
    successor?.facts?.contact === 'maintenance' && whyNotInstall(snapshot, successor) === undefined;
  if (!isReady || stoppedAt === undefined || old.facts?.contact !== 'configured') {
    return undefined;
  }
  return successor.firstSeenAt > stoppedAt ? successor.firstSeenAt : stoppedAt;
}
