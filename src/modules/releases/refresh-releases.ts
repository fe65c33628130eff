import { Logger } from '@nestjs/common';
import { selectNews } from '../../domain/releases/extend-catalogue';
import { SHIPPED_RELEASES } from '../../domain/releases/shipped-releases';
import type { ImageFactory } from './ports/image-factory';
import type { ReleaseFeed } from './ports/release-feed';

export interface RefreshReleasesOptions {
  /** The Image Factory URL. Replicas with the same URL share one feed. */
  readonly url: string;
  readonly factory: ImageFactory;
  readonly feed: ReleaseFeed;
  readonly now: () => Date;
  /** Returns a random number from 0 to 1. */
  readonly jitter: () => number;
}

const MINUTE_MS = 60_000;
const INTERVAL_MS = 60 * MINUTE_MS;
/** The claim outlasts the Image Factory timeout. When it expires, another replica takes over. */
const CLAIM_MS = 5 * MINUTE_MS;
/** A failed refresh is retried after 5, 10, 20 and 40 minutes, then hourly. */
const FIRST_RETRY_MS = 5 * MINUTE_MS;

/** Refreshes releases from an Image Factory every hour, from one replica. */
export class RefreshReleases {
  private readonly logger = new Logger(RefreshReleases.name);

  constructor(private readonly options: RefreshReleasesOptions) {}

  /** Returns whether the Image Factory was queried. */
  async runIfDue(signal: AbortSignal = new AbortController().signal): Promise<boolean> {
    const { url, feed, now } = this.options;
    const claim = await feed.claim(url, now(), after(now(), CLAIM_MS));
    if (claim !== undefined) {
      await this.run(claim.failures, signal);
    }
    return claim !== undefined;
  }

  private async run(failures: number, signal: AbortSignal): Promise<void> {
    const { url, factory, feed, now, jitter } = this.options;
    const versions = await factory.listVersions(signal).catch(async (error: unknown) => {
      if (signal.aborted) {
        return; // The claim expires, and another replica retries.
      }
      this.logger.warn(`failed to list Image Factory releases: ${messageOf(error)}`);
      const retryMs = Math.min(INTERVAL_MS, FIRST_RETRY_MS * 2 ** failures);
      await feed.failed(url, { error: messageOf(error), dueAt: after(now(), retryMs) });
    });
    if (versions !== undefined) {
      // Jitter of 10%, so that installations do not all query at once.
      const dueAt = after(now(), INTERVAL_MS * (0.9 + jitter() * 0.2));
      await feed.succeeded(url, { versions: selectNews(SHIPPED_RELEASES, versions), at: now(), dueAt });
    }
  }
}

const after = (at: Date, ms: number): Date => new Date(at.getTime() + ms);
const messageOf = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)).slice(0, 300);
