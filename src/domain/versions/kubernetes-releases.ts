/** Kubernetes patch releases, for clusters that follow a minor version and for withdrawals. An exact version need not be listed. */
import { compareVersions, isPrerelease, minorOf, readVersion } from './parse-version';

export interface KubernetesRelease {
  /** The three-part version, without `v`. */
  readonly version: string;
  readonly source: 'built-in' | 'feed' | 'operator';
  /** Why an operator withdrew it. */
  readonly withdrawn?: string;
  /** When the feed first named it. */
  readonly discoveredAt?: Date;
}

export interface KubernetesNews {
  /** What the feed and operators have added or withdrawn. */
  readonly releases: readonly KubernetesRelease[];
  /** In a minor version that has one of these releases, only they and an operator's are chosen. */
  readonly preferred: readonly string[];
}

/** The newest patch and the end of upstream support. Sources: the tags of k8s.io/apimachinery, and kubernetes.io/releases. */
const MINORS: Readonly<Record<string, readonly [number, string]>> = {
  '1.26': [15, '2024-02-28'],
  '1.27': [16, '2024-07-16'],
  '1.28': [15, '2024-10-22'],
  '1.29': [15, '2025-02-28'],
  '1.30': [14, '2025-07-15'],
  '1.31': [14, '2025-11-11'],
  '1.32': [13, '2026-02-28'],
  '1.33': [13, '2026-06-28'],
  '1.34': [13, '2026-10-27'],
  '1.35': [12, '2027-02-28'],
  '1.36': [8, '2027-06-28'],
  '1.37': [4, '2027-10-28'],
};

export const KUBERNETES_MINORS: readonly string[] = Object.keys(MINORS);

/** No Kubernetes minor has had this many patch releases. Catches placeholders such as x.y.99. */
export const IMPLAUSIBLE_PATCH = 40;

const NO_NEWS: KubernetesNews = { releases: [], preferred: [] };

export const kubernetesSupportEndsOn = (version: string): string | undefined => MINORS[minorOf(version)]?.[1];

/** Whether the text could name a final release of a known minor version. */
export function isKubernetesRelease(text: string): boolean {
  const read = readVersion(text);
  return (
    read?.full === true &&
    read.semver.build.length === 0 &&
    !isPrerelease(text) &&
    read.semver.patch < IMPLAUSIBLE_PATCH &&
    minorOf(text) in MINORS
  );
}

/** Machines pull Talos's own kubelet image, which has appeared up to 41 hours after a Kubernetes release. */
const KUBELET_IMAGE_DELAY_MS = 72 * 3_600_000;

/** Leaves out the feed's releases that may have no kubelet image yet. An operator can add one at once. */
export const withoutFreshReleases = (
  releases: readonly KubernetesRelease[],
  now: Date,
): KubernetesRelease[] =>
  releases.filter(
    ({ source, discoveredAt }) =>
      source !== 'feed' ||
      discoveredAt === undefined ||
      now.getTime() - discoveredAt.getTime() >= KUBELET_IMAGE_DELAY_MS,
  );

/** The releases of a minor version, newest first. */
export function kubernetesReleasesOf(
  minor: string,
  { releases }: KubernetesNews = NO_NEWS,
): KubernetesRelease[] {
  const [newest = -1] = MINORS[minor] ?? [];
  const builtIn = Array.from({ length: newest + 1 }, (_, patch): KubernetesRelease => ({
    version: `${minor}.${patch}`,
    source: 'built-in',
  }));
  const known = [...builtIn, ...releases.filter(({ version }) => minorOf(version) === minor)];
  return [...new Map(known.map((one) => [one.version, one])).values()].sort((a, b) =>
    compareVersions(b.version, a.version),
  );
}

/** The release that a template which names only the minor version gets. */
export function latestKubernetes(minor: string, news: KubernetesNews = NO_NEWS): string | undefined {
  const preferred = news.preferred.filter((version) => minorOf(version) === minor);
  const offered = kubernetesReleasesOf(minor, news).filter(({ withdrawn }) => withdrawn === undefined);
  const chosen = offered.find(({ version, source }) => source === 'operator' || preferred.includes(version));
  return (preferred.length === 0 ? offered[0] : chosen)?.version;
}
