/** Finds why a Talos version is not allowed: syntax, minimum, pre-release, catalog, withdrawal, policy or support. */
import { findMinor, findRelease, isNewestMinor, supportEndedOn } from './release';
import { DAY_MS } from '../shared/units';
import { compareVersions, minorOf, readVersion } from './parse-version';
import type { VersionContext } from './version-verdict';

export interface TalosTarget {
  readonly version: string;
  /** The cluster's current version; absent for a new cluster. */
  readonly from?: string;
}

export interface TalosFault {
  readonly code: string;
  readonly reason: string;
}

export function findTalosFault(target: TalosTarget, context: VersionContext): TalosFault | undefined {
  const read = readVersion(target.version);
  if (read === undefined) {
    return { code: 'VERSION_SYNTAX', reason: `"${target.version.slice(0, 80)}" is not a version.` };
  }
  const version = read.text;
  if (!read.full) {
    return { code: 'TALOS_UNKNOWN', reason: `The release catalog has no release of Talos ${version}.` };
  }
  const minimum = context.managed ? context.policy.managedMinimum : context.policy.generalMinimum;
  const isWayUp = isStepUp(target);
  if (!isWayUp && compareVersions(version, minimum) < 0) {
    const whose = context.managed ? 'Managed control planes need' : 'Clusters need';
    return { code: 'TALOS_TOO_OLD', reason: `${whose} Talos ${minimum} or newer, not ${version}.` };
  }
  if (read.semver.prerelease.length > 0 && !context.policy.allowPrereleases) {
    return { code: 'TALOS_PRERELEASE', reason: `Talos ${version} is a pre-release.` };
  }
  return findOfferFault(version, isWayUp, context);
}

/** Upgrades go one minor at a time, so a cluster may pass through unsupported versions on its way up. */
function isStepUp({ version, from }: TalosTarget): boolean {
  return from !== undefined && compareVersions(version, from) > 0;
}

function findOfferFault(version: string, isWayUp: boolean, context: VersionContext): TalosFault | undefined {
  const { catalogue, policy } = context;
  const release = findRelease(catalogue, version);
  if (release === undefined) {
    return { code: 'TALOS_UNKNOWN', reason: `Talos ${version} is not in the release catalog.` };
  }
  if (release.withdrawn !== undefined) {
    const reason = `Talos ${release.version} was withdrawn: ${release.withdrawn.reason}.`;
    return { code: 'TALOS_WITHDRAWN', reason };
  }
  if (findMinor(catalogue, version) === undefined) {
    const reason = `Talos ${version} is too new: this installation has no Kubernetes compatibility data for ${minorOf(version)}.`;
    return { code: 'TALOS_TOO_NEW', reason };
  }
  if (policy.talosVersions?.some((offered) => compareVersions(offered, version) === 0) === false) {
    return { code: 'TALOS_NOT_OFFERED', reason: `Talos ${version} is not allowed by the version policy.` };
  }
  const endedOn = supportOver(version, context);
  if (
    endedOn !== undefined &&
    policy.endOfSupport === 'refuse' &&
    !isWayUp &&
    !isNewestMinor(catalogue, version)
  ) {
    return { code: 'TALOS_END_OF_SUPPORT', reason: endOfSupportReason(version, endedOn) };
  }
  return undefined;
}

export const endOfSupportReason = (version: string, endedOn: string): string =>
  `Community support of Talos ${minorOf(version)} ended on ${endedOn}.`;

/** The end-of-support date, if the grace period has passed too. */
export function supportOver(
  version: string,
  { catalogue, policy, now }: Pick<VersionContext, 'catalogue' | 'policy' | 'now'>,
): string | undefined {
  const endedOn = supportEndedOn(catalogue, version);
  const isOver =
    endedOn !== undefined && now.getTime() >= Date.parse(endedOn) + policy.supportGraceDays * DAY_MS;
  return isOver ? endedOn : undefined;
}
