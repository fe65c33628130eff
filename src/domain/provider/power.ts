/** Optional power operations of a provider. Unlike an inventory, each is about one machine and is answered on request. */

/** `status` only reads the state. `on` starts a stopped machine. `cycle` cuts the power and restores it. */
export type PowerAction = 'status' | 'on' | 'cycle';

/** `absent`: the machine does not exist. `unknown`: the provider could not find out. */
export type PowerState = 'running' | 'stopped' | 'absent' | 'unknown';

/** A power operation that no agent takes within this time is dropped, because it may no longer be needed. */
export const POWER_REQUEST_TTL_MS = 60_000;

export interface MachinePower {
  readonly askedAt?: Date;
  /** The last reported power state. `at` is the time of the request, so the state is at least that recent. */
  readonly report?: { readonly state: PowerState; readonly at: Date };
}

/**
 * How long a provider counts as supporting power operations after an agent last declared them. Long, so that an agent
 * outage does not allow machines to be replaced on weaker evidence.
 */
export const POWER_SUPPORT_TTL_MS = 24 * 3_600_000;
