/** Finds the release catalogs that no longer learn of new releases. */
import { DAY_MS } from '../shared/units';

/** The last day for which the built-in releases are complete. Update it with them. */
const SHIPPED_ON = { Talos: '2026-12-31', Kubernetes: '2026-12-31' } as const;
const STALE_DAYS = 60;

const TURN_ON = {
  Talos: 'Set IMAGE_FACTORY_URL=https://factory.talos.dev, or upgrade Quorate.',
  Kubernetes: 'Set KUBERNETES_RELEASES_URL=https://dl.k8s.io/release.',
} as const;

export interface FeedState {
  readonly refreshedAt: Date | undefined;
  readonly lastError: string | undefined;
}

/** `feed` is undefined if it is turned off. */
export function warnOfCatalogue(
  project: keyof typeof SHIPPED_ON,
  feed: FeedState | undefined,
  now: Date,
): string | undefined {
  const refreshed = Math.max(Date.parse(SHIPPED_ON[project]), feed?.refreshedAt?.getTime() ?? 0);
  const days = Math.floor((now.getTime() - refreshed) / DAY_MS);
  const stale =
    days >= STALE_DAYS ? `The ${project} releases were last refreshed ${days} days ago.` : undefined;
  if (feed !== undefined) {
    const cause =
      feed.lastError === undefined ? 'No worker reads their feed.' : `Their feed fails: ${feed.lastError}`;
    return stale && `${stale} ${cause}`;
  }
  const off = 'The feed of Kubernetes releases is off, so clusters get no new patch releases.';
  const problem = stale ?? (project === 'Kubernetes' ? off : undefined);
  return problem && `${problem} ${TURN_ON[project]}`;
}
