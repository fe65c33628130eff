/** Suggests a replacement for a refused Talos version: offered, reachable, and compatible with the cluster's Kubernetes. */
import { findTalosFault, supportOver, type TalosTarget } from './find-talos-fault';
import { isWithin, offeredRange, type OfferedRange } from './kubernetes-range';
import { compareVersions, isPrerelease, minorOf, minorsUp, readVersion } from './parse-version';
import { findRelease, isNewestMinor } from './release';
import type { VersionContext } from './version-verdict';

export interface RefusedTalos extends TalosTarget {
  /** The Kubernetes version that the suggested Talos must support. */
  readonly kubernetesVersion: string;
}

export interface Offer {
  readonly version: string;
  readonly kubernetes: OfferedRange;
}

/** All versions allowed from the current one, or for a new cluster; newest first. */
export function listOffers(from: string | undefined, context: VersionContext): Offer[] {
  return context.catalogue.releases
    .filter(({ version }) => from === undefined || isOneStep(from, version))
    .filter(({ version }) => findTalosFault({ version, from }, context) === undefined)
    .flatMap(({ version }) => {
      const kubernetes = offeredRange(version, context);
      return kubernetes === undefined ? [] : [{ version, kubernetes }];
    })
    .sort((a, b) => compareVersions(b.version, a.version));
}

/** Suggested versions exclude pre-releases. */
export const listRemedies = (from: string | undefined, context: VersionContext): Offer[] =>
  listOffers(from, context).filter(({ version }) => !isPrerelease(version));

/** The newest release of the next Talos minor, preferably one that supports `kubernetesVersion`. */
export function nextStop(
  from: string,
  kubernetesVersion: string,
  context: VersionContext,
): string | undefined {
  const next = listRemedies(from, context).filter((o) => minorsUp(from, o.version) === 1);
  return (next.find((offer) => runs(offer, kubernetesVersion)) ?? next[0])?.version;
}

export const runs = ({ kubernetes }: Offer, kubernetesVersion: string): boolean =>
  readVersion(kubernetesVersion) === undefined || isWithin(kubernetes, kubernetesVersion);

export function offerTalos(target: RefusedTalos, context: VersionContext): string {
  return describe(target, listRemedies(target.from, context), context);
}

/** Suggests a release without a known issue, or else the newest one, which has the fewest. */
export function offerSoundTalos(target: RefusedTalos, context: VersionContext): string {
  const others = listRemedies(target.from, context).filter(({ version }) => version !== target.version);
  const isSound = (offer: Offer): boolean =>
    findRelease(context.catalogue, offer.version)?.caution === undefined &&
    runs(offer, target.kubernetesVersion);
  if (others.some(isSound)) {
    return describe(target, others.filter(isSound), context);
  }
  const newer = others.filter(({ version }) => compareVersions(version, target.version) > 0);
  return newer.length === 0
    ? 'Upgrade as soon as you can to a release that has the fix.'
    : describe(target, newer, context);
}

/** Suggests a Talos version that still has community support. */
export function offerSupportedTalos(target: RefusedTalos, context: VersionContext): string {
  if (isNewestMinor(context.catalogue, target.version)) {
    return 'This installation offers no newer minor version. Ask the platform operator to upgrade Quorate.';
  }
  const supported = listRemedies(target.from, context).filter((offer) => isSupported(offer, context));
  return supported.length === 0 && target.from !== undefined
    ? 'Upgrade to the next minor version soon.'
    : describe(target, supported, context, 'supported and ');
}

/** The newest minor version on offer is the best that a tenant can get, even after its support has ended. */
const isSupported = ({ version }: Offer, context: VersionContext): boolean =>
  supportOver(version, context) === undefined || isNewestMinor(context.catalogue, version);

function describe(
  target: RefusedTalos,
  offers: readonly Offer[],
  context: VersionContext,
  which = '',
): string {
  const { kubernetesVersion } = target;
  const fitting = offers.filter((offer) => runs(offer, kubernetesVersion));
  if (fitting.length > 0) {
    // Prefer another patch of the requested minor, if it is still supported.
    const near = fitting.find((offer) => isSameMinor(offer, target) && isSupported(offer, context));
    const named = new Set([near, fitting[0]].flatMap((offer) => (offer ? [`v${offer.version}`] : [])));
    return `Use ${[...named].join(' or ')}.`;
  }
  const pair = nearestTo(kubernetesVersion, offers);
  if (pair === undefined) {
    return `No Talos release is ${which}available: contact the platform operator.`;
  }
  const { version, kubernetes } = pair;
  return `No ${which}available Talos release runs Kubernetes ${kubernetesVersion}: use v${version} with Kubernetes ${kubernetes.min} to ${kubernetes.max}.`;
}

function isSameMinor({ version }: Offer, target: RefusedTalos): boolean {
  const asked = readVersion(target.version);
  return asked !== undefined && minorOf(asked.text) === minorOf(version);
}

/** The Talos version that needs the smallest Kubernetes change; on a tie, the newer one. */
function nearestTo(kubernetesVersion: string, offers: readonly Offer[]): Offer | undefined {
  const distance = ({ kubernetes: { min, max } }: Offer): number =>
    compareVersions(kubernetesVersion, min) < 0
      ? (minorsUp(kubernetesVersion, min) ?? Number.POSITIVE_INFINITY)
      : (minorsUp(max, kubernetesVersion) ?? Number.POSITIVE_INFINITY);
  return [...offers].sort((a, b) => distance(a) - distance(b))[0];
}

function isOneStep(from: string, to: string): boolean {
  const minors = minorsUp(from, to);
  return compareVersions(to, from) >= 0 && (minors === 0 || minors === 1);
}
