/** Evaluates a cluster's progress after its provider was declared lost. It is done when it has no machine left there. */
import { MINUTE_MS } from '../shared/units';
import type { MemberCheck, MemberCluster, Outcome } from './fleet-member';
import { formatTime } from '../shared/format-time';
import type { ProviderDrain } from './provider-drain';
import { describeLeftRunning } from '../planner/moves/move-texts';

/** Long enough to confirm an outage. After it, the declaration must not restore a cluster at some later outage. */
export const CONSENT_MS = 15 * MINUTE_MS;

export const NOT_RESTORED = 'not restored';

/** Undefined if the restore is to be tried, also after a refusal. */
export function evaluateLostMember(drain: ProviderDrain, check: MemberCheck): Outcome | undefined {
  const outcome = progressOf(drain, check.cluster) ?? whyGiveUp(check);
  const { lastRestore } = check.cluster;
  if (outcome === undefined || outcome.state === 'Upgrading') {
    return outcome;
  }
  if (lastRestore === undefined || new Date(lastRestore.endedAt) < check.startedAt) {
    return withoutRecordedRestore(outcome, check);
  }
  const { from, until } = lastRestore;
  const restored = `restored; writes from ${formatTime(new Date(from))} until ${formatTime(new Date(until))} are lost`;
  const rest = outcome.state === 'Skipped' ? `${NOT_RESTORED} again: ${outcome.message}` : outcome.message;
  return {
    ...outcome,
    cause: 'Restored',
    message: outcome.state === 'Done' ? restored : `${restored}; ${rest}`,
    lostWrites: { from, until },
  };
}

function withoutRecordedRestore(outcome: Outcome, check: MemberCheck): Outcome {
  const { state, message } = outcome;
  if (state === 'Skipped') {
    return { state, cause: 'NotRestored', message: `${NOT_RESTORED}: ${message}` };
  }
  if (state !== 'Done') {
    return outcome;
  }
  // Earlier releases do not write `lastRestore`. The state `Upgrading` then shows that a restore ran.
  return check.state === 'Upgrading'
    ? { state, cause: 'Restored', message: 'restored' }
    : {
        state,
        cause: 'NoRestoreNeeded',
        message: 'no restore was needed: it left the provider with all its data',
      };
}

function whyGiveUp({ state, message, cluster, isAborted, startedAt, now }: MemberCheck): Outcome | undefined {
  if (cluster.newestBackupId === undefined) {
    return { state: 'Skipped', message: 'the cluster has no verified backup' };
  }
  if (cluster.restoreCancelledAt !== undefined && cluster.restoreCancelledAt >= startedAt) {
    return { state: 'Skipped', message: 'its restore was cancelled' };
  }
  if (!isAborted && now.getTime() - startedAt.getTime() < CONSENT_MS) {
    return undefined;
  }
  // A waiting cluster's message is why the last attempt did not start a restore.
  const refusal = state === 'Waiting' ? message : '';
  return { state: 'Skipped', message: refusal || 'the rollout was paused, frozen or aborted' };
}

/** Undefined if the cluster is not being restored, and still needs it. */
function progressOf({ from }: ProviderDrain, cluster: MemberCluster): Outcome | undefined {
  const { isRestoring, verdict, move, held, providers } = cluster;
  if (isRestoring) {
    const halt = `; ${move?.message ?? ''}; repeat the declaration with another provider`;
    return { state: 'Upgrading', message: held ?? `restoring${move?.state === 'halted' ? halt : ''}` };
  }
  if (providers.includes(from) || verdict.status === 'unavailable') {
    return undefined;
  }
  const { leftRunning = [] } = move ?? {};
  return leftRunning.length === 0
    ? { state: 'Done', message: '' }
    : { state: 'Failed', message: describeLeftRunning(leftRunning) };
}
