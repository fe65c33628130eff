/**
 * Extends the shipped catalog with Image Factory releases and operator withdrawals. Releases are never removed, even if the
 * factory stops listing them.
 */
import { compareVersions, isPrerelease, minorOf, readVersion } from './parse-version';
import type { KubernetesNews } from './kubernetes-releases';
import {
  findMinor,
  findRelease,
  isNewestMinor,
  latestOfMinor,
  type ReleaseCatalogue,
  type TalosRelease,
} from './release';

export interface Withdrawal {
  /** The withdrawn version, without `v`. */
  readonly version: string;
  readonly reason: string;
  /** The version to use instead, without `v`. */
  readonly use: string;
}

interface Discovery {
  readonly version: string;
  readonly at: Date;
}

export interface CatalogueNews {
  /** The releases that the Image Factory has listed, each with the time at which it first did. */
  readonly discovered: readonly Discovery[];
  readonly withdrawals: readonly Withdrawal[];
  readonly kubernetes?: KubernetesNews;
}

export function extendCatalogue(
  shipped: ReleaseCatalogue,
  { discovered, withdrawals, kubernetes }: CatalogueNews,
): ReleaseCatalogue {
  const found = selectNews(
    shipped,
    discovered.map(({ version }) => version),
  ).map((version) => describe(shipped, version));
  const withdrawnByOperator = ({ version }: TalosRelease): Withdrawal | undefined =>
    withdrawals.find((withdrawal) => compareVersions(withdrawal.version, version) === 0);
  const releases = [...shipped.releases, ...found].map((release) => {
    const withdrawal = release.withdrawn ?? withdrawnByOperator(release);
    return withdrawal === undefined
      ? release
      : { ...release, withdrawn: { reason: withdrawal.reason, use: withdrawal.use } };
  });
  return {
    ...shipped,
    ...(kubernetes && { kubernetes }),
    newerMinors: listNewerMinors(shipped, discovered),
    releases: withOfferedReplacements(releases.sort((a, b) => compareVersions(a.version, b.version))),
  };
}

/** A replacement that was withdrawn later gives way to its own. Two withdrawals at once can name each other. */
function withOfferedReplacements(releases: readonly TalosRelease[]): TalosRelease[] {
  const newest = releases.findLast(({ version, withdrawn }) => !withdrawn && !isPrerelease(version));
  const follow = (use: string, passed: readonly string[]): string => {
    if (passed.includes(use)) {
      return newest?.version ?? use;
    }
    const next = releases.find(({ version }) => version === use)?.withdrawn?.use;
    return next === undefined ? use : follow(next, [...passed, use]);
  };
  return releases.map(({ withdrawn, ...release }) =>
    withdrawn ? { ...release, withdrawn: { ...withdrawn, use: follow(withdrawn.use, []) } } : release,
  );
}

/** A minor version counts as released when its first final release is discovered. */
function listNewerMinors(
  shipped: ReleaseCatalogue,
  discovered: readonly Discovery[],
): ReleaseCatalogue['newerMinors'] {
  const latestFirst = discovered
    .filter(({ version }) => !isPrerelease(version) && findMinor(shipped, version) === undefined)
    .filter(({ version }) => isNewestMinor(shipped, version))
    .sort((a, b) => b.at.getTime() - a.at.getTime());
  const days = new Map(
    latestFirst.map(({ version, at }) => [minorOf(version), at.toISOString().slice(0, 10)]),
  );
  return [...days].map(([minor, releasedOn]) => ({ minor, releasedOn }));
}

/**
 * The factory's releases that are newer than all known ones of their minor, without v. Older unknown releases were omitted
 * on purpose.
 */
export function selectNews(shipped: ReleaseCatalogue, named: readonly string[]): string[] {
  const versions = named.flatMap((text) => {
    const read = readVersion(text);
    return read?.full === true && read.semver.build.length === 0 ? [read.text] : [];
  });
  return [...new Set(versions)].filter((version) => isNews(shipped, version));
}

function isNews(shipped: ReleaseCatalogue, version: string): boolean {
  const minor = minorOf(version);
  const [oldest] = shipped.releases;
  if (oldest === undefined || findRelease(shipped, version) !== undefined) {
    return false;
  }
  const latest = latestOfMinor(shipped, minor);
  return compareVersions(version, latest?.version ?? oldest.version) > 0;
}

/** Describes a discovered release. Patch releases of a Talos minor share its etcd minor and Kubernetes range. */
function describe(shipped: ReleaseCatalogue, version: string): TalosRelease {
  const known = latestOfMinor(shipped, minorOf(version));
  return {
    version,
    discovered: true,
    ...(known?.defaultKubernetes !== undefined && { defaultKubernetes: known.defaultKubernetes }),
    ...(known?.etcd !== undefined && { etcd: known.etcd }),
  };
}
