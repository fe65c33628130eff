/**
 * Only a Talos upgrade brings a control plane a release with which no member works, because only it has the guards for one.
 * A repair, restore, resize or move uses the last working release, and the upgrade follows.
 */
import { etcdMinorOf } from '../../../backups/check-restore';
import { SHIPPED_RELEASES } from '../../../releases/shipped-releases';
import { isWithin, kubernetesRange } from '../../../version/kubernetes-range';
import { compareVersions, minorsUp } from '../../../version/parse-version';
import type { ClusterView, MachineRequestView, MachineView } from '../../model/cluster-snapshot';
import { hasWorkingComponents } from '../health/observe-components';
import { runningVersionOf } from './observe-release';
import { isReplacedForUpgrade } from './observe-upgrade-replacement';
import { failedRelease, haltedRelease, type FailingCluster } from './standing-failures';

export interface ControlPlaneRecords {
  readonly cluster: FailingCluster & Pick<ClusterView, 'maintenance' | 'restore'>;
  readonly members: readonly Pick<MachineView, 'gone' | 'facts' | 'requestId' | 'upgradeReplacement'>[];
  readonly requests: readonly MachineRequestView[];
}

/** Undefined if new machines get the template's release. */
export function lastWorkingRelease({ cluster, members, requests }: ControlPlaneRecords): string | undefined {
  const isUpgrading = members.some((member) => isReplacedForUpgrade(member, requests));
  if (isUpgrading && cluster.restore === undefined && haltedRelease(cluster) === undefined) {
    return undefined;
  }
  const newestWorking = members
    .filter(hasWorkingComponents)
    .flatMap((member) => runningVersionOf(member) ?? [])
    .sort(compareVersions)
    .at(-1);
  const version =
    failedRelease(cluster)?.workingVersion ?? newestWorking ?? cluster.maintenance?.reachedTalos;
  const target = cluster.spec.talosVersion;
  const isBehind = version !== undefined && compareVersions(version, target) < 0;
  return isBehind && (minorsUp(version, target) ?? Infinity) <= 1 ? version : undefined;
}

export interface ClusterData {
  /** The Talos version whose etcd wrote the data that a new member reads, if it is known. */
  readonly writtenBy: string | undefined;
  readonly kubernetesVersion: string;
}

export function canTakeOver(
  version: string,
  { writtenBy = version, kubernetesVersion }: ClusterData,
): boolean {
  const range = kubernetesRange(version, { catalogue: SHIPPED_RELEASES });
  return (
    compareVersions(etcdMinorOf(version), etcdMinorOf(writtenBy)) >= 0 &&
    (range === undefined || isWithin(range, kubernetesVersion))
  );
}
