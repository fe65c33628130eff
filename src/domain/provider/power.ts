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

/**
 * A provider supports power operations while an agent that declared them has sent a heartbeat within this time. It is long
 * because without them weaker evidence is enough to replace a machine, and an outage must not lower that bar.
 */
export const POWER_SUPPORT_TTL_MS = 24 * 3_600_000;
