import { Logger } from '@nestjs/common';
import { backoffMs } from '../../domain/shared/backoff';
import { selectNews } from '../../domain/versions/extend-catalogue';
import { SHIPPED_RELEASES } from '../../domain/versions/shipped-releases';
import { MINUTE_MS } from '../../domain/shared/units';
import type { ImageFactory } from './ports/image-factory';
import type { ReleaseFeed } from './ports/release-feed';

export interface RefreshReleasesOptions {
  /** Replicas with the same URL share one feed. */
  readonly url: string;
  readonly factory: ImageFactory;
  /** Picks the versions to store. The default picks new Talos releases. */
  readonly select?: (versions: readonly string[]) => readonly string[];
  readonly feed: ReleaseFeed;
  readonly now: () => Date;
  /** Returns a random number from 0 to 1. */
  readonly jitter: () => number;
}

const INTERVAL_MS = 60 * MINUTE_MS;
/** The claim outlasts the Image Factory timeout. When it expires, another replica takes over. */
const CLAIM_MS = 5 * MINUTE_MS;
/** A failed refresh is retried after 5, 10, 20 and 40 minutes, then hourly. */
const FIRST_RETRY_MS = 5 * MINUTE_MS;

/** Refreshes releases from an Image Factory or the Kubernetes feed every hour, from one replica. */
export class RefreshReleases {
  private readonly logger = new Logger(RefreshReleases.name);

  constructor(private readonly options: RefreshReleasesOptions) {}

  /** Returns whether the source was queried. */
  async runIfDue(signal: AbortSignal = new AbortController().signal): Promise<boolean> {
    const { url, feed, now } = this.options;
    const claim = await feed.claim(url, now(), after(now(), CLAIM_MS));
    if (claim !== undefined) {
      await this.run(claim.failures, signal);
    }
    return claim !== undefined;
  }

  private async run(failures: number, signal: AbortSignal): Promise<void> {
    const { url, factory, feed, now, jitter, select = newTalos } = this.options;
    const versions = await factory.listVersions(signal).catch(async (error: unknown) => {
      if (signal.aborted) {
        return; // The claim expires, and another replica retries.
      }
      this.logger.warn(`failed to list the releases of ${url}: ${messageOf(error)}`);
      const retryMs = backoffMs(failures, FIRST_RETRY_MS, INTERVAL_MS);
      await feed.failed(url, { error: messageOf(error), dueAt: after(now(), retryMs) });
    });
    if (versions !== undefined) {
      // Jitter of 10%, so that installations do not all query at once.
      const dueAt = after(now(), INTERVAL_MS * (0.9 + jitter() * 0.2));
      await feed.succeeded(url, { versions: select(versions), at: now(), dueAt });
    }
  }
}

const newTalos = (versions: readonly string[]): string[] => selectNews(SHIPPED_RELEASES, versions);
const after = (at: Date, ms: number): Date => new Date(at.getTime() + ms);
const messageOf = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)).slice(0, 300);
