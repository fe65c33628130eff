import { Inject, Injectable } from '@nestjs/common';
import type { RouteClass } from '../../domain/quota/check-rate';
import { DomainError } from '../../domain/shared/errors';
import { Config } from '../../platform/config/config';
import { RateBuckets } from './rate-buckets';
import { SharedRates } from './shared-rates';

/** The `RateLimit-*` headers: the requests left in the burst, and the seconds until one more is allowed. */
export type RateHeaders = Readonly<Record<string, string>>;

/** Per-tenant rate limits. */
@Injectable()
export class RequestRates {
  private readonly buckets: RateBuckets;

  constructor(
    private readonly config: Config,
    @Inject(SharedRates) shared: SharedRates | undefined,
  ) {
    this.buckets = new RateBuckets('tenant', config.values.REQUESTS_PER_SECOND, shared);
  }

  /** Counts a request and passes the rate limit headers to `setHeaders`, even when it throws RATE_LIMITED. */
  async count(
    tenantId: string,
    routeClass: RouteClass,
    setHeaders: (headers: RateHeaders) => void,
  ): Promise<void> {
    if (this.config.values.REQUESTS_PER_SECOND === 0) {
      return;
    }
    const { allowed, bucket, limit, waitMs } = await this.buckets.take(tenantId, routeClass);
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
