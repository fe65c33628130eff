/**
 * Lists a running cluster's upgrade targets and refusals, by calling `checkClusterVersionChange` for each component. The Kubernetes
 * targets are the defaults of Talos releases, and the latest patch of each minor version.
 */
import { latestKubernetes } from './kubernetes-releases';
import { checkClusterVersionChange } from './check-version-change';
import { nextStop } from './offer-talos';
import { compareVersions, isPrerelease, minorOf, minorsUp } from './parse-version';
import type { TalosReturn } from './talos-return';
import type { ReleaseInForce, VersionSpan, VersionContext, VersionPair } from './version-verdict';

export interface UpgradeRemark {
  readonly code: string;
  readonly reason: string;
  readonly remedy: string;
}

export interface UpgradeTarget {
  /** The target version, without `v`. */
  readonly version: string;
  readonly allowed: boolean;
  readonly refusal?: UpgradeRemark;
  readonly warnings: readonly UpgradeRemark[];
  /** The intermediate version to upgrade to first, if this target would skip a minor. */
  readonly next?: string;
}

/** Upgrade targets, newest first: all of the current and next minor, and one of each later minor. */
export interface Upgrades {
  readonly talos: readonly UpgradeTarget[];
  readonly kubernetes: readonly UpgradeTarget[];
  /** The return to the release in force, after a Talos upgrade has stopped. */
  readonly talosReturn?: UpgradeTarget;
}

export interface ClusterVersions extends VersionPair {
  /** The Talos versions that the machines run, if they differ from the spec. */
  readonly observedTalos?: readonly string[];
  readonly kubernetesSpan?: VersionSpan | undefined;
  /** Set if the upgrade to the spec's Talos release has stopped. */
  readonly inForce?: ReleaseInForce | undefined;
  readonly createdWithTalos?: string;
  readonly talosReturns?: readonly TalosReturn[] | undefined;
}

export function listUpgrades(current: ClusterVersions, context: VersionContext): Upgrades {
  const { talosVersion, kubernetesVersion, inForce } = current;
  const known = knownKubernetes(kubernetesVersion, context);
  const nextKubernetes = known.filter((v) => minorsUp(kubernetesVersion, v) === 1).at(-1);
  const evaluate = (to: Partial<VersionPair>, version: string, next: string | undefined): UpgradeTarget =>
    checkTarget(current, { talosVersion, kubernetesVersion, ...to }, version, next, context);
  const nextTalos = nextStop(talosVersion, kubernetesVersion, context);
  return {
    ...(inForce && { talosReturn: evaluate({ talosVersion: inForce.version }, inForce.version, undefined) }),
    talos: worthNaming(talosVersion, knownTalos(context))
      .map((version) => evaluate({ talosVersion: version }, version, nextTalos))
      .reverse(),
    kubernetes: worthNaming(kubernetesVersion, known)
      .map((version) => evaluate({ kubernetesVersion: version }, version, nextKubernetes))
      .reverse(),
  };
}

function checkTarget(
  from: ClusterVersions,
  to: VersionPair,
  version: string,
  next: string | undefined,
  context: VersionContext,
): UpgradeTarget {
  const { talosVersion, kubernetesVersion, observedTalos = [], ...machines } = from;
  const { violations, warnings } = checkClusterVersionChange(
    { ...machines, from: { talosVersion, kubernetesVersion }, to, observedTalos },
    context,
  );
  const remark = ({ code, reason, remedy }: UpgradeRemark): UpgradeRemark => ({ code, reason, remedy });
  const [refusal] = violations;
  return {
    version,
    allowed: refusal === undefined,
    ...(refusal && { refusal: remark(refusal) }),
    ...(isBeyond(version, next) && { next }),
    warnings: warnings.map(remark),
  };
}

const isBeyond = (version: string, next: string | undefined): boolean =>
  next !== undefined && (minorsUp(next, version) ?? 0) > 0;

/** Newer versions to list. Minors that are too far ahead are represented by their latest release. */
function worthNaming(current: string, ascending: readonly string[]): string[] {
  const above = ascending.filter((version) => compareVersions(version, current) > 0);
  return above.filter((version, index) => {
    const minors = minorsUp(current, version);
    const following = above[index + 1];
    const isLastOfMinor = following === undefined || minorOf(following) !== minorOf(version);
    return minors === 0 || minors === 1 || isLastOfMinor;
  });
}

const inOrder = (versions: readonly string[]): string[] => [...versions].sort(compareVersions);

function knownTalos({ catalogue, policy }: VersionContext): string[] {
  return inOrder(
    catalogue.releases
      .map(({ version }) => version)
      .filter((version) => policy.allowPrereleases || !isPrerelease(version)),
  );
}

function knownKubernetes(current: string, { catalogue, policy }: VersionContext): string[] {
  const defaults = catalogue.releases.flatMap(({ defaultKubernetes: version }) =>
    version !== undefined && (policy.allowPrereleases || !isPrerelease(version)) ? [version] : [],
  );
  const newest = catalogue.minors
    .map(({ kubernetes }) => kubernetes.max)
    .sort(compareVersions)
    .at(-1);
  const latest = [minorOf(current), ...minorsAbove(current, newest ?? current)].map(
    (minor) => latestKubernetes(minor, catalogue.kubernetes) ?? `${minor}.0`,
  );
  return inOrder([...new Set([...defaults, ...latest])]);
}

function minorsAbove(version: string, newest: string): string[] {
  const [major = '', minor = ''] = minorOf(version).split('.');
  const count = Math.max(0, minorsUp(version, newest) ?? 0);
  return Array.from({ length: count }, (_, index) => `${major}.${Number(minor) + index + 1}`);
}
