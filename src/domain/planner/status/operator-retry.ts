/** Whether a platform operator may retry a cluster's halted rollout. A retry lifts every halt of the cluster. */
import { isOperatorPause } from '../../access/pause-owner';
import type { Refusal } from '../../shared/refusal';
import { CONFIG_HALTS } from '../config/config-conditions';
import type { StuckObject } from '../model/cluster-plan';
import { HALTS } from './condition-queries';
import { RESIZE_HALTED } from '../observe/changes/standing-failures';
import type { UpgradeHold } from '../model/stored/rollout';

interface Halted {
  readonly name: string;
  readonly pause: { readonly by: string } | null | undefined;
  readonly restore: object | null | undefined;
  readonly hold: Pick<UpgradeHold, 'kind'> | undefined;
  readonly halts: readonly Pick<StuckObject, 'actor' | 'waitsFor'>[];
  readonly conditions: readonly { readonly reason: string }[];
}

/** Whether a retry ends this wait of a stuck object. */
export const isRetryable = (waitsFor: string): boolean =>
  [...HALTS, ...CONFIG_HALTS, RESIZE_HALTED].some((reason) => reason === waitsFor);

export function refuseOperatorRetry({
  name,
  pause,
  restore,
  hold,
  halts,
  conditions,
}: Halted): Refusal | undefined {
  if (pause && !isOperatorPause(pause)) {
    return { code: 'FORBIDDEN', reason: `cluster ${name} was paused by its tenant` };
  }
  if (hold !== undefined) {
    return { code: 'FORBIDDEN', reason: `the rollout of cluster ${name} was ${hold.kind} by its tenant` };
  }
  if (restore) {
    return { code: 'RESTORE_RUNNING', reason: `cluster ${name} is being restored` };
  }
  const actors = halts.filter(({ waitsFor }) => isRetryable(waitsFor)).map(({ actor }) => actor);
  // A retry is also the tenant's consent to an upgrade that removes APIs which are in use.
  if (actors.includes('tenant') || conditions.some(({ reason }) => reason === 'DroppedApisInUse')) {
    return { code: 'FORBIDDEN', reason: `cluster ${name} has a halt that its tenant must resolve` };
  }
  return actors.includes('platform')
    ? undefined
    : { code: 'NOTHING_TO_RETRY', reason: `no rollout has halted on the control plane of cluster ${name}` };
}
