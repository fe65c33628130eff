/** The values of a list's filter for Talos or Kubernetes versions. */
import { isWithin } from './kubernetes-range';
import { canonicalVersion, isMinorVersion, minorOf, readVersion } from './parse-version';
import { UNKNOWN_VERSION, type RunningVersions } from './running-versions';
import { SHIPPED_RELEASES } from './shipped-releases';

/** `version` is a release or a minor version, without the `v` prefix. */
export type VersionTerm =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'is' | 'older'; readonly version: string };

/** A cluster matches if any term does. */
export type VersionFilter = readonly VersionTerm[];

export interface VersionFilters {
  /** The template's versions. */
  readonly talosVersion?: VersionFilter | undefined;
  readonly kubernetesVersion?: VersionFilter | undefined;
  /** The versions of any machine. */
  readonly runningTalosVersion?: VersionFilter | undefined;
  readonly runningKubernetesVersion?: VersionFilter | undefined;
}

function readTerm(text: string): VersionTerm | undefined {
  if (text === UNKNOWN_VERSION) {
    return { kind: 'unknown' };
  }
  const kind = text.startsWith('<') ? 'older' : 'is';
  const written = text.replace(/^<\s*/, '');
  const read = readVersion(written);
  if (read === undefined || isMinorVersion(written)) {
    return read && { kind, version: read.text };
  }
  const isComparable = kind === 'is' || read.semver.prerelease.length === 0;
  return read.full && isComparable ? { kind, version: canonicalVersion(written) } : undefined;
}

/** Reads a text such as `v1.14.5,1.12,<1.11.6`. Returns undefined for any other form. */
export function parseVersionFilter(text: string): VersionFilter | undefined {
  const terms = text.split(',').map((term) => readTerm(term.trim()));
  return terms.every((term) => term !== undefined) ? terms : undefined;
}

/** False for a typing error such as 1.41, and for a Kubernetes version in place of a Talos version. */
export function namesKnownMinors(part: keyof RunningVersions, filter: VersionFilter): boolean {
  const isKnown = (version: string): boolean =>
    SHIPPED_RELEASES.minors.some(({ minor, kubernetes }) =>
      part === 'talos' ? minor === minorOf(version) : isWithin(kubernetes, version),
    );
  return filter.every((term) => term.kind === 'unknown' || isKnown(term.version));
}
