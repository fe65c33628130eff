/**
 * Only a Talos upgrade brings a control plane a release with which no member works, because only it has the guards for one.
 * A repair, restore, resize or move uses the last working release, and the upgrade follows.
 */
import { compareVersions, minorsUp } from '../../../versions/parse-version';
import type {
  ClusterView,
  MachineRequestView,
  MachineView,
  RemediationView,
} from '../../model/cluster-snapshot';
import { worksWithItsRelease } from './observe-release';
import { isReplacedForUpgrade } from './observe-upgrade-replacement';
import { failedRelease, haltedRelease, type FailingCluster } from './standing-failures';
import { hasOutage } from '../../../machines/machine-outages';
import { isOverloaded } from '../health/observe-overload';
import { runningVersionOf } from './observe-talos-versions';
import { upgradeHoldOf } from './requested-hold';

/** A repair whose machines have failed this often with the last working release tries the template's. */
const ATTEMPTS_WITH_WORKING_RELEASE = 2;

type Member = Pick<
  MachineView,
  'gone' | 'facts' | 'factsAt' | 'history' | 'requestId' | 'upgradeReplacement'
>;

export interface ControlPlaneRecords {
  readonly cluster: FailingCluster & Pick<ClusterView, 'maintenance' | 'restore' | 'upgradeHold'>;
  readonly members: readonly Member[];
  readonly requests: readonly MachineRequestView[];
  readonly remediations: readonly Pick<RemediationView, 'attempt' | 'endedAt'>[];
}

export const newestWorkingRelease = (members: readonly Member[]): string | undefined =>
  members
    .filter((member) => worksWithItsRelease(members, member))
    .flatMap((member) => runningVersionOf(member) ?? [])
    .sort(compareVersions)
    .at(-1);

/** Undefined if a member works with the template's release, or no earlier one can take its place. */
export function lastWorkingRelease({ cluster, members, requests }: ControlPlaneRecords): string | undefined {
  const isUpgrading = members.some((member) => isReplacedForUpgrade(member, requests));
  if (isUpgrading && cluster.restore === undefined && haltedRelease(cluster) === undefined) {
    return undefined;
  }
  const version =
    failedRelease(cluster)?.workingVersion ??
    newestWorkingRelease(members) ??
    cluster.maintenance?.provenTalos;
  return version !== undefined && isOneUpgradeBehind(version, cluster.spec.talosVersion)
    ? version
    : undefined;
}

export const isOneUpgradeBehind = (version: string, target: string): boolean =>
  (minorsUp(version, target) ?? Infinity) <= 1 && compareVersions(version, target) < 0;

/**
 * Whether `version` has stopped working, so that the template's release may be the cure. An overload or a lost quorum says
 * nothing about a release. A broken component may be the tenant's fault, so it does not override a pause or an abort.
 */
export function prefersTarget(
  { cluster, members, remediations }: ControlPlaneRecords,
  version: string,
): boolean {
  if (failedRelease(cluster) !== undefined) {
    return false;
  }
  const running = members.filter((member) => !member.gone && runningVersionOf(member) === version);
  const isBroken = (member: Member): boolean =>
    member.facts?.etcd?.leaderId !== undefined &&
    !isOverloaded(member) &&
    (hasOutage(member, 'pods') || hasOutage(member, 'serving'));
  return (
    (running.length > 0 && running.every(isBroken) && upgradeHoldOf({ cluster }) === undefined) ||
    remediations.some(
      ({ attempt, endedAt }) => endedAt === undefined && attempt > ATTEMPTS_WITH_WORKING_RELEASE,
    )
  );
}
