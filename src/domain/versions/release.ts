/** Talos releases and minor versions, and catalog queries. */
import { canonicalVersion, compareVersions, isPrerelease, minorOf } from './parse-version';
import type { KubernetesNews } from './kubernetes-releases';

export interface TalosRelease {
  /** The three-part version, without `v`. */
  readonly version: string;
  /** The release date; absent if it is unknown, as for a release discovered at an Image Factory. */
  readonly releasedOn?: string;
  /** The Kubernetes version that this release's `talosctl gen config` uses. */
  readonly defaultKubernetes?: string;
  readonly etcd?: string;
  readonly withdrawn?: { readonly reason: string; readonly use: string };
  /** A known issue. The release is allowed, with a warning. */
  readonly caution?: string;
  readonly upgradeCaution?: UpgradeCaution;
  /** The release was found at an Image Factory, and is not in the shipped catalog. */
  readonly discovered?: true;
}

/** A hazard of every upgrade from an earlier release to this one or a later one. */
export interface UpgradeCaution {
  readonly reason: string;
  readonly remedy: string;
  /** Only clusters with this system extension are affected. */
  readonly extension?: string;
  /** Upgrades that go straight to this release or a later one are safe again. */
  readonly fixedIn?: string;
}

export interface TalosMinor {
  /** A Talos minor version, such as `1.13`. */
  readonly minor: string;
  /** Release date of x.y.0, as YYYY-MM-DD. */
  readonly releasedOn: string;
  readonly kubernetes: KubernetesRange;
}

/** An inclusive range of Kubernetes minors. Talos enforces min and max; its documentation may promise less. */
export interface KubernetesRange {
  readonly min: string;
  readonly max: string;
  readonly documentedMin?: string;
}

export interface ReleaseCatalogue {
  readonly releases: readonly TalosRelease[];
  readonly minors: readonly TalosMinor[];
  /** The minor versions that the Image Factory lists and Quorate does not offer yet, each with the day of its discovery. */
  readonly newerMinors?: readonly Pick<TalosMinor, 'minor' | 'releasedOn'>[];
  readonly kubernetes?: KubernetesNews;
}

export function findRelease(catalogue: ReleaseCatalogue, version: string): TalosRelease | undefined {
  const wanted = canonicalVersion(version);
  return catalogue.releases.find((release) => release.version === wanted);
}

export function findMinor(catalogue: ReleaseCatalogue, version: string): TalosMinor | undefined {
  const minor = minorOf(version);
  return catalogue.minors.find((known) => known.minor === minor);
}

/** The newest allowed release of a Talos minor, excluding pre-releases. */
export function latestOfMinor(catalogue: ReleaseCatalogue, minor: string): TalosRelease | undefined {
  return newest(catalogue.releases.filter((release) => minorOf(release.version) === minor));
}

function newest(releases: readonly TalosRelease[]): TalosRelease | undefined {
  return releases
    .filter((release) => release.withdrawn === undefined && !isPrerelease(release.version))
    .reduce<TalosRelease | undefined>(
      (best, next) => (best === undefined || compareVersions(next.version, best.version) > 0 ? next : best),
      undefined,
    );
}

/** A tenant cannot leave this minor version, so it is never refused for its age. */
export const isNewestMinor = ({ minors }: ReleaseCatalogue, version: string): boolean =>
  minors.every(({ minor }) => compareVersions(minor, minorOf(version)) <= 0);

/** When a Talos minor's community support ended: at the next minor's release. Undefined if it is the newest. */
export function supportEndedOn(catalogue: ReleaseCatalogue, version: string): string | undefined {
  const own = minorOf(version);
  const later = [...catalogue.minors, ...(catalogue.newerMinors ?? [])]
    .filter(({ minor }) => compareVersions(minor, own) > 0)
    .sort((a, b) => compareVersions(a.minor, b.minor));
  return later[0]?.releasedOn;
}
