import { Injectable } from '@nestjs/common';
import { checkRate, type RateVerdict } from '../../domain/quota/check-rate';
import { sourceOf } from '../../domain/quota/source-of';
import { DomainError } from '../../domain/shared/errors';
import { BoundedCache } from '../../platform/bounded-cache';
import { Config } from '../../platform/config/config';
import { hashToken } from './api-token';
import type { Credential } from './credential';

const now = (): number => performance.now();
const ENTRIES = 20_000;
/** How long a rate limit bucket is cached: much longer than it takes to refill. */
const REMEMBERED_MS = 60_000;
const TRUSTED_MS = 10 * 60_000;

const HELD = { maxEntries: ENTRIES, maxAgeMs: REMEMBERED_MS, now };

/**
 * Limits requests without valid credentials per address, because each costs a database or identity provider lookup. Recently
 * valid credentials are exempt, since clients behind a proxy share an address.
 */
@Injectable()
export class AnonymousRates {
  private readonly failures = new BoundedCache<RateVerdict['bucket']>(HELD);
  private readonly visits = new BoundedCache<RateVerdict['bucket']>(HELD);
  private readonly trusted = new BoundedCache<true>({ maxEntries: ENTRIES, maxAgeMs: TRUSTED_MS, now });

  constructor(private readonly config: Config) {}

  /** Counts a request to a public route. Throws RATE_LIMITED. */
  countVisit(address: string, credential: Credential | undefined): void {
    const isTrusted = this.trusted.get(keyOf(credential)) !== undefined;
    if (this.config.values.REQUESTS_PER_SECOND > 0 && !isTrusted) {
      const source = sourceOf(address);
      const verdict = this.evaluate(this.visits.get(source));
      refuseFlood(verdict);
      this.visits.set(source, verdict.bucket);
    }
  }

  /** Runs the authentication `enter` under the rate limit. Throws RATE_LIMITED. */
  async admit<T>(address: string, credential: Credential | undefined, enter: () => Promise<T>): Promise<T> {
    if (this.config.values.REQUESTS_PER_SECOND === 0) {
      return enter();
    }
    const source = sourceOf(address);
    const key = keyOf(credential);
    const isTrusted = this.trusted.get(key) !== undefined;
    if (!isTrusted) {
      // Count the request before the lookup, or a whole burst would reach the database.
      refuseFlood(this.countFailure(source));
    }
    try {
      const caller = await enter();
      this.trusted.set(key, true);
      this.takeBack(source, isTrusted);
      return caller;
    } catch (error) {
      if (!(error instanceof DomainError && error.kind === 'unauthenticated')) {
        this.takeBack(source, isTrusted);
      } else if (isTrusted) {
        this.trusted.delete(key);
        this.countFailure(source);
      }
      throw error;
    }
  }

  private countFailure(source: string): RateVerdict {
    const verdict = this.evaluate(this.failures.get(source));
    this.failures.set(source, verdict.bucket);
    return verdict;
  }

  /** Refunds a request that was counted as a failure. */
  private takeBack(source: string, isTrusted: boolean): void {
    const bucket = this.failures.get(source);
    if (bucket !== undefined && !isTrusted) {
      this.failures.set(source, { ...bucket, left: bucket.left + 1 });
    }
  }

  private evaluate(before: RateVerdict['bucket'] | undefined): RateVerdict {
    const perSecond = this.config.values.REQUESTS_PER_SECOND;
    return checkRate(before, { perSecond, routeClass: 'write', now: now() });
  }
}

function refuseFlood({ allowed, waitMs }: RateVerdict): void {
  if (!allowed) {
    const message = 'too many requests without a valid token came from your address';
    throw new DomainError('limited', 'RATE_LIMITED', message, { retryAfterMs: Math.ceil(waitMs) });
  }
}

function keyOf(credential: Credential | undefined): string {
  const secret = typeof credential === 'string' ? credential : (credential?.secret ?? '');
  return Buffer.from(hashToken(secret)).toString('base64');
}
