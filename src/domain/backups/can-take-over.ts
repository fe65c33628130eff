/** Whether an earlier Talos release can run a cluster's data. */
import { etcdMinorOf } from './check-restore';
import { isWithin, kubernetesRange } from '../versions/kubernetes-range';
import { compareVersions } from '../versions/parse-version';
import { SHIPPED_RELEASES } from '../versions/shipped-releases';

export interface ClusterData {
  /** The Talos version whose etcd wrote the data that the member reads, if it is known. */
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
