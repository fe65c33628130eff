import { Injectable } from '@nestjs/common';
import { checkRate, type Bucket, type RouteClass } from '../../domain/quota/check-rate';
import { DomainError } from '../../domain/shared/errors';
import { BoundedCache } from '../../platform/bounded-cache';
import { Config } from '../../platform/config/config';

/** How long a rate limit bucket is cached: much longer than it takes to refill. */
const REMEMBERED_MS = 60_000;
const BUCKETS = 20_000;

/** The `RateLimit-*` headers: the requests left in the burst, and the seconds until one more is allowed. */
export type RateHeaders = Readonly<Record<string, string>>;

/** Per-tenant rate limits. Each replica counts separately. */
@Injectable()
export class RequestRates {
  private readonly buckets = new BoundedCache<Bucket>({
    maxEntries: BUCKETS,
    maxAgeMs: REMEMBERED_MS,
    now: () => performance.now(),
  });

  constructor(private readonly config: Config) {}

  /** Counts a request and passes the rate limit headers to `setHeaders`, even when it throws RATE_LIMITED. */
  count(tenantId: string, routeClass: RouteClass, setHeaders: (headers: RateHeaders) => void): void {
    const perSecond = this.config.values.REQUESTS_PER_SECOND;
    if (perSecond === 0) {
      return;
    }
    const key = `${tenantId} ${routeClass}`;
    const now = performance.now();
    const { allowed, bucket, limit, waitMs } = checkRate(this.buckets.get(key), {
      perSecond,
      routeClass,
      now,
    });
    this.buckets.set(key, bucket);
    setHeaders({
      'ratelimit-limit': String(limit),
      'ratelimit-remaining': String(Math.floor(bucket.left)),
      'ratelimit-reset': String(Math.ceil(waitMs / 1000)),
    });
    if (!allowed) {
      const what = routeClass === 'read' ? 'reads' : 'changes';
      throw new DomainError('limited', 'RATE_LIMITED', `this tenant exceeded its rate limit for ${what}`, {
        retryAfterMs: Math.ceil(waitMs),
      });
    }
  }
}
