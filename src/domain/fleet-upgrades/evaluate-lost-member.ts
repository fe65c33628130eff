/** Evaluates a cluster's progress after its provider was declared lost. */
import { MINUTE_MS } from '../shared/units';
import type { Drain } from './evaluate-move-member';
import type { MemberCluster, Outcome } from './fleet-member';

/** Long enough to confirm an outage. After it, the declaration must not restore a cluster at some later outage. */
const CONSENT_MS = 15 * MINUTE_MS;

const NOT_RESTORED = 'not restored';

/** `refusal` is why the last attempt did not start a restore. A waiting cluster without a message is tried again. */
export function evaluateLostMember(
  run: { readonly drain: Drain; readonly state: string; readonly startedAt?: Date },
  refusal: string,
  { isRestoring, move, newestBackupId, held }: MemberCluster,
  now: Date,
): Outcome {
  if (isRestoring === true) {
    return { state: 'Upgrading', message: held ?? 'restoring' };
  }
  if (move?.state === 'done' && move.to === run.drain.to) {
    return { state: 'Done', message: '' };
  }
  if (typeof newestBackupId !== 'string') {
    return { state: 'Skipped', message: `${NOT_RESTORED}: the cluster has no verified backup` };
  }
  const hasExpired = now.getTime() - (run.startedAt ?? now).getTime() >= CONSENT_MS;
  return run.state === 'Aborted' || hasExpired
    ? {
        state: 'Skipped',
        message: `${NOT_RESTORED}: ${refusal || 'the rollout was paused, frozen or aborted'}`,
      }
    : { state: 'Waiting', message: '' };
}
