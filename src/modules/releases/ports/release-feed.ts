/** The prefix of a feed's URL that says that it lists Kubernetes releases. */
export const KUBERNETES_FEED = 'kubernetes:';

export interface FeedResult {
  /** Versions without the `v` prefix. */
  readonly versions: readonly string[];
  readonly at: Date;
  readonly dueAt: Date;
}

/** Coordinates the installation's refreshes of a list of releases, and stores their results. */
export abstract class ReleaseFeed {
  /** If a refresh is due, one caller gets the claim and the count of consecutive failures. The claim expires at `until`. */
  abstract claim(url: string, now: Date, until: Date): Promise<{ readonly failures: number } | undefined>;
  /** Stores new releases, and never removes any. */
  abstract succeeded(url: string, result: FeedResult): Promise<void>;
  abstract failed(url: string, failure: { readonly error: string; readonly dueAt: Date }): Promise<void>;
}
