/** Names the minor upgrades of a change. None of them can be undone. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { isMinorUp, minorOf } from '../versions/parse-version';

export function minorUpgrades(before: ClusterSpec, after: ClusterSpec): string[] {
  const upgrade = (product: string, key: 'talosVersion' | 'kubernetesVersion'): string[] => {
    const what = `${product} ${minorOf(before[key])} to ${minorOf(after[key])} is a minor upgrade, which cannot be undone`;
    return isMinorUp(before[key], after[key]) ? [what] : [];
  };
  return [...upgrade('Talos', 'talosVersion'), ...upgrade('Kubernetes', 'kubernetesVersion')];
}
