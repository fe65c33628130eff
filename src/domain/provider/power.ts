/** Optional power operations of a provider. Unlike an inventory, each is about one machine and is answered on request. */

/** `status` only reads the state. `on` starts a stopped machine. `cycle` cuts the power and restores it. */
export type PowerAction = 'status' | 'on' | 'cycle';

/** `absent`: the machine does not exist. `unknown`: the provider could not find out. */
export type PowerState = 'running' | 'stopped' | 'absent' | 'unknown';

/** An operation that no agent has taken by then is dropped, because the reason for it may have passed. */
export const POWER_REQUEST_TTL_MS = 60_000;

export interface MachinePower {
  readonly askedAt?: Date;
  /** `at` is when it was asked for, so the state is no older than that. */
  readonly report?: { readonly state: PowerState; readonly at: Date };
}
