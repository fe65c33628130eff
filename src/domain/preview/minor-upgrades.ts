/** Names the minor upgrades of a change that cannot be undone. */
import { isManaged, type ClusterSpec } from '../clusters/cluster-spec';
import { isMinorUp, minorOf } from '../version/parse-version';
import type { Consequence } from './list-consequences';

export function minorUpgrades(before: ClusterSpec, after: ClusterSpec): Consequence[] {
  const upgrade = (product: string, key: 'talosVersion' | 'kubernetesVersion'): Consequence[] => {
    const what = `${product} ${minorOf(before[key])} to ${minorOf(after[key])} is a minor upgrade, which cannot be undone`;
    return isMinorUp(before[key], after[key]) ? [{ what, destructive: false, irreversible: true }] : [];
  };
  return [
    ...(isManaged(after) ? upgrade('Talos', 'talosVersion') : []),
    ...upgrade('Kubernetes', 'kubernetesVersion'),
  ];
}
