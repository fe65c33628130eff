/** The evidence of the changes that have failed on a control plane. It outlasts their machines, as `clusters.failed_changes`. */
import type { MachineShape } from '../../sizes/size-tiers';

export type Symptom =
  | 'NotInstalled'
  | 'NotStarted'
  | 'ConfigRejected'
  | 'BootBlocked'
  | 'ComponentDown'
  | 'NotReady'
  | 'Overloaded'
  | 'Lost'
  /** These two are the outcomes of an upgrade in place. */
  | 'RolledBack'
  | 'UpgradeTimedOut';

export interface Failure {
  readonly at: Date;
  /** The cluster's generation then. */
  readonly generation: number;
  readonly symptom: Symptom;
  /** It is the tenant's if the tenant's patch, load or machine is the likely cause. */
  readonly cause: 'tenant' | 'platform';
  /** Tenants read it, so it names no provider. */
  readonly message: string;
}

export interface FailedRelease extends Failure {
  readonly talosVersion: string;
  /** The release that the control plane ran before, if that is known. */
  readonly workingVersion?: string;
  /** It has failed on a new machine, so the only etcd member must not reboot into it. */
  readonly onSuccessor?: true;
}

/** The latest failure of a new machine in a resize or a move. */
export interface FailedAttempts extends Failure {
  readonly attempts: number;
  /** No further attempt follows. After a resize, the control plane keeps this size. */
  readonly halt?: { readonly replicas: number; readonly shape?: MachineShape };
}

export interface FailedChanges {
  readonly release?: FailedRelease | undefined;
  readonly resize?: FailedAttempts | undefined;
  readonly move?: FailedAttempts | undefined;
}
