/** Turns the versions that a template names into the exact versions that its cluster should run. */
import { latestKubernetes } from './kubernetes-releases';
import { latestOfMinor } from './release';
import type { Violation } from '../shared/errors';
import { listRemedies } from './offer-talos';
import { compareVersions, isMinorVersion, minorOf } from './parse-version';
import { declinedReleases, type TalosReturn } from './talos-return';
import { KUBERNETES_PATH, TALOS_PATH, type VersionContext, type VersionPair } from './version-verdict';

export const VERSION_PARTS = ['talosVersion', 'kubernetesVersion'] as const;
export type VersionPart = (typeof VERSION_PARTS)[number];

export const PART_NAMES = { talosVersion: 'Talos', kubernetesVersion: 'Kubernetes' } as const;
const PATHS = { talosVersion: TALOS_PATH, kubernetesVersion: KUBERNETES_PATH } as const;

/** The part of a cluster's spec that names its versions. */
export interface Versions extends VersionPair {
  readonly follows?: readonly VersionPart[];
}

/** What the cluster's template named before each upgrade by the platform, since the tenant last changed that version. */
export type UpgradedFrom = Readonly<Partial<Record<VersionPart, readonly string[]>>>;

export interface VersionRequest {
  readonly written: VersionPair;
  /** The versions of an upgrade or of a stored spec, which its printed template may not name in full. */
  readonly exact?: VersionPair | undefined;
  /** Absent for a new cluster. */
  readonly current?: VersionPair | undefined;
  readonly upgradedFrom?: UpgradedFrom | undefined;
  /** The versions that the platform chose and then set back. A file may have been updated to one meanwhile. */
  readonly takenBack?: UpgradedFrom | undefined;
  /** The Talos releases that the machines run, in ascending order. */
  readonly runningTalos?: readonly string[] | undefined;
}

/** The version as the cluster's template names it. */
export const namedVersion = (spec: Versions, part: VersionPart): string =>
  spec.follows?.includes(part) === true ? minorOf(spec[part]) : spec[part];

/** The newest release of a minor version that the policy allows. `from` is the cluster's current version. */
function latestAllowed(
  part: VersionPart,
  minor: string,
  from: string | undefined,
  context: VersionContext,
): string | undefined {
  return part === 'kubernetesVersion'
    ? latestKubernetes(minor, context.catalogue.kubernetes)
    : listRemedies(from, context).find(({ version }) => minorOf(version) === minor)?.version;
}

/** The patch release to which a cluster that follows a minor version is due to be upgraded. */
export function duePatch(
  spec: Versions & { readonly talosReturns: readonly TalosReturn[] | undefined },
  part: VersionPart,
  context: VersionContext,
): string | undefined {
  const latest =
    spec.follows?.includes(part) && latestAllowed(part, minorOf(spec[part]), spec[part], context);
  const declined = part === 'talosVersion' ? declinedReleases(spec.talosReturns) : [];
  return latest && compareVersions(latest, spec[part]) > 0 && !declined.includes(latest) ? latest : undefined;
}

/** The release for a template that names another minor version than the cluster's spec. */
function releaseOfMinor(
  part: VersionPart,
  minor: string,
  { running, runningTalos }: { running: string | undefined; runningTalos: readonly string[] },
  context: VersionContext,
): string {
  if (part === 'kubernetesVersion') {
    return latestAllowed(part, minor, running, context) ?? minor;
  }
  // After a minor upgrade that has stopped, the earlier minor version stands for the release that the machines run.
  const inForce = runningTalos.filter((version) => minorOf(version) === minor).at(-1);
  // If no release is allowed, the version checks say why.
  const refused = latestOfMinor(context.catalogue, minor)?.version;
  return inForce ?? latestAllowed(part, minor, running, context) ?? refused ?? minor;
}

/** A cluster that already runs the minor version keeps its release, because patches wait for its maintenance window. */
export function resolveVersions(
  { written, exact, current, upgradedFrom, takenBack, runningTalos = [] }: VersionRequest,
  context: VersionContext,
): { readonly versions: Versions; readonly warnings: readonly Violation[] } {
  const warnings: Violation[] = [];
  const choose = (part: VersionPart): string => {
    const named = written[part];
    const asked = exact?.[part];
    const running = current?.[part];
    if (asked !== undefined && !isMinorVersion(asked)) {
      return asked;
    }
    if (running !== undefined && isMinorVersion(named) && minorOf(running) === named) {
      return running;
    }
    if (running !== undefined && asked === undefined && upgradedFrom?.[part]?.includes(named) === true) {
      warnings.push(warnOfUpgrade(part, named, running));
      return running;
    }
    return isMinorVersion(named) ? releaseOfMinor(part, named, { running, runningTalos }, context) : named;
  };
  const resolve = (part: VersionPart): string => {
    const version = choose(part);
    const running = current?.[part] ?? version;
    if (version === running || exact?.[part] !== undefined || takenBack?.[part]?.includes(version) !== true) {
      return version;
    }
    warnings.push(warnOfTakeBack(part, version, running));
    return running;
  };
  const follows = VERSION_PARTS.filter((part) => isMinorVersion(written[part]));
  const versions = { talosVersion: resolve('talosVersion'), kubernetesVersion: resolve('kubernetesVersion') };
  return { versions: { ...versions, ...(follows.length > 0 && { follows }) }, warnings };
}

const warnOfUpgrade = (part: VersionPart, named: string, running: string): Violation => ({
  path: PATHS[part],
  code: 'UPGRADED_BY_PLATFORM',
  reason: `The platform upgraded the cluster from ${PART_NAMES[part]} ${named} to ${running}, which it keeps.`,
  remedy: `Write v${running}, or v${minorOf(running)} to follow that minor version.`,
});

const FLAGS = { talosVersion: '--talos', kubernetesVersion: '--kubernetes' } as const;

const warnOfTakeBack = (part: VersionPart, named: string, running: string): Violation => ({
  path: PATHS[part],
  code: 'UPGRADED_BY_PLATFORM',
  reason: `The platform gave up its upgrade to ${PART_NAMES[part]} ${named}, so the cluster keeps ${running}.`,
  remedy:
    compareVersions(named, running) > 0
      ? `Write v${running}. To try the upgrade again, run: quorate cluster upgrade NAME ${FLAGS[part]} v${named}`
      : `Write v${running}.`,
});
