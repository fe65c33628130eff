import type { Hold } from '../../shared/hold';

/** A paused or aborted upgrade: the current machine finishes, and no other is upgraded or rebooted. */
export interface UpgradeHold extends Hold {
  /** A pause applies to any target version. An abort applies only to the target versions at the time of the abort. */
  readonly kind: 'paused' | 'aborted';
  /** The upgrade's target versions at the time it was paused or aborted. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}
