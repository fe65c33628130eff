/** How long a credential really lasts, and why that is less than was asked. */
import type { Principal } from './principal';

export interface Lifetime {
  readonly ttlSeconds: number;
  /** Set if the credential ends earlier than was asked. */
  readonly warning?: string;
}

export interface Limit {
  readonly seconds: number;
  /** Follows "because". */
  readonly reason: string;
}

export const untilEnd = (end: Date | undefined, now: Date, reason: string): Limit => ({
  seconds: Math.max(1, Math.floor(((end?.getTime() ?? Infinity) - now.getTime()) / 1000)),
  reason,
});

/** No credential outlives the secret that asks for it. */
export const callerLimit = ({ expiresAt, isPerson }: Principal, now: Date): Limit =>
  untilEnd(expiresAt, now, isPerson === true ? 'your login ends then' : "your token's secret ends then");

/** Of two equal limits, the first gives the reason. */
export function lifetimeOf(wantedSeconds: number, limits: readonly Limit[], now: Date): Lifetime {
  const [first] = limits
    .filter(({ seconds }) => seconds < wantedSeconds)
    .sort((a, b) => a.seconds - b.seconds);
  if (first === undefined) {
    return { ttlSeconds: wantedSeconds };
  }
  const end = new Date(now.getTime() + first.seconds * 1000).toISOString();
  return {
    ttlSeconds: first.seconds,
    warning: `The credential ends at ${end}, earlier than requested, because ${first.reason}.`,
  };
}

/** The end of a link, which is no later than its creator's. */
export const endOfLink = (creator: Principal, lastsMs: number, now: Date): Date =>
  new Date(now.getTime() + Math.min(lastsMs, callerLimit(creator, now).seconds * 1000));
