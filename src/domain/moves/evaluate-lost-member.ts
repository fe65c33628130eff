/** Evaluates a cluster's progress after its provider was declared lost. */
import { MINUTE_MS } from '../shared/units';
import type { MemberCheck, Outcome } from '../fleet-upgrades/fleet-member';
import type { ProviderDrain } from './provider-drain';

/** Long enough to confirm an outage. After it, the declaration must not restore a cluster at some later outage. */
const CONSENT_MS = 15 * MINUTE_MS;

const NOT_RESTORED = 'not restored';

/** Undefined if the restore is to be tried, also after a refusal. */
export function evaluateLostMember(
  drain: ProviderDrain,
  { state, message, cluster, isAborted, startedAt, now }: MemberCheck,
): Outcome | undefined {
  const { isRestoring, move, newestBackupId, held } = cluster;
  if (isRestoring === true) {
    return { state: 'Upgrading', message: held ?? 'restoring' };
  }
  if (move?.state === 'done' && move.to === drain.to) {
    return { state: 'Done', message: '' };
  }
  if (typeof newestBackupId !== 'string') {
    return { state: 'Skipped', message: `${NOT_RESTORED}: the cluster has no verified backup` };
  }
  if (!isAborted && now.getTime() - startedAt.getTime() < CONSENT_MS) {
    return undefined;
  }
  // A waiting cluster's message is why the last attempt did not start a restore.
  const refusal = state === 'Waiting' ? message : '';
  return {
    state: 'Skipped',
    message: `${NOT_RESTORED}: ${refusal || 'the rollout was paused, frozen or aborted'}`,
  };
}
