/** The pause or abort that a user has asked for, and what each of them holds. */
import type { ClusterView } from '../../model/cluster-snapshot';
import type { UpgradeHold } from '../../model/stored/rollout';

interface Held {
  readonly cluster: Pick<ClusterView, 'upgradeHold'> & {
    readonly spec: Pick<ClusterView['spec'], 'talosVersion' | 'kubernetesVersion'>;
  };
}

/** Returns the upgrade pause or abort that is in effect. An abort ends when the Talos version changes. */
export function upgradeHoldOf({ cluster: { upgradeHold: hold, spec } }: Held): UpgradeHold | undefined {
  return hold?.kind === 'paused' || hold?.talosVersion === spec.talosVersion ? hold : undefined;
}

/** An abort holds no Kubernetes version that was asked for afterwards. */
export function requestedKubernetesHold(held: Held): UpgradeHold | undefined {
  const hold = upgradeHoldOf(held);
  const isSame = hold?.kubernetesVersion === held.cluster.spec.kubernetesVersion;
  return hold?.kind === 'paused' || isSame ? hold : undefined;
}

/** An abort holds the reboots for config changes only until someone asks for those again. */
export function requestedRebootHold(held: Held): UpgradeHold | undefined {
  const hold = upgradeHoldOf(held);
  return hold?.allowsReboots === true ? undefined : hold;
}
