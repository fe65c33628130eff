import type { Cluster } from '../../api/clusters';
import { describeRunning } from '../../ui/format';

export const runningVersion = (
  cluster: Pick<Cluster, 'runningVersions' | 'talosVersion' | 'kubernetesVersion'>,
  part: 'talos' | 'kubernetes',
): string => describeRunning(cluster.runningVersions[part], cluster[`${part}Version`]);

export const VERSION_FILTERS = [
  { name: 'Talos', field: 'runningTalosVersion', isWanted: false },
  { name: 'Kubernetes', field: 'runningKubernetesVersion', isWanted: false },
  { name: 'Wanted Talos', field: 'talosVersion', isWanted: true },
  { name: 'Wanted Kubernetes', field: 'kubernetesVersion', isWanted: true },
] as const;
