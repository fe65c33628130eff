/** Tenant rate limits: one token bucket for each class of routes. */

export const ROUTE_CLASSES = ['read', 'write'] as const;
export type RouteClass = (typeof ROUTE_CLASSES)[number];

/** Writes get a lower rate, because they cost several times as much as reads. */
const SHARE: Readonly<Record<RouteClass, number>> = { read: 1, write: 0.2 };
/** The burst size, in seconds of requests. */
const BURST_SECONDS = 10;

export interface Bucket {
  readonly left: number;
  /** The bucket's last update, in milliseconds on the clock of `now`. */
  readonly at: number;
}

export interface RateVerdict {
  readonly allowed: boolean;
  readonly bucket: Bucket;
  /** The maximum number of requests in one burst. */
  readonly limit: number;
  /** Time until the next request is allowed; 0 if it is allowed now. */
  readonly waitMs: number;
}

export interface Rate {
  readonly perSecond: number;
  /** The size of the bucket. */
  readonly limit: number;
}

interface RateTerms {
  /** The rate of reads. */
  readonly perSecond: number;
  readonly routeClass: RouteClass;
}

export function rateOf(terms: RateTerms): Rate {
  const perSecond = terms.perSecond * SHARE[terms.routeClass];
  return { perSecond, limit: Math.max(1, Math.floor(perSecond * BURST_SECONDS)) };
}

/** An undefined `before` is a full bucket. */
export function checkRate(
  before: Bucket | undefined,
  { now, ...terms }: RateTerms & { readonly now: number },
): RateVerdict {
  const { perSecond: rate, limit } = rateOf(terms);
  const filled = before === undefined ? limit : before.left + ((now - before.at) / 1000) * rate;
  const held = Math.min(limit, filled);
  const allowed = held >= 1;
  const left = allowed ? held - 1 : held;
  return { allowed, limit, bucket: { left, at: now }, waitMs: left >= 1 ? 0 : ((1 - left) / rate) * 1000 };
}
