import type { Refusal as QuorumRefusal } from '../../quorum/check-membership-change';

/** Why an unhealthy machine is not replaced. The names are part of the API. */
export type ReplacementRefusal =
  | QuorumRefusal
  | 'Kept'
  | 'Locked'
  | 'NotOwned'
  | 'RepairOff'
  | 'RemediationPaused'
  | 'Overloaded'
  | 'BootBlocked'
  | 'ManagedBootBlocked'
  | 'NotMachineFault'
  | 'NodeStillReady'
  | 'TooManyUnhealthy'
  | 'RemediationInProgress'
  | 'MachineBeingDeleted'
  | 'MachineJoining'
  | 'RetryTooSoon'
  | 'RetriesExhausted'
  | 'ControlPlaneAway'
  | 'MembershipStarting'
  | 'NotLost'
  | 'NoWorkingRelease'
  | 'LastServer';

export type RefusalReason =
  | ReplacementRefusal
  | 'HeldBack'
  | 'Paused'
  | 'PlatformFrozen'
  | 'PlatformRestored'
  | 'HealthCheckNotPassed'
  | 'MinorSkipped'
  | 'UpgradePaused'
  | 'UpgradeAborted'
  | 'UpgradeWithdrawn'
  | 'UpgradeOutsideWindow'
  | 'UpgradeDisruptionBudget';

export interface Refusal<Reason extends RefusalReason = RefusalReason> {
  readonly action: string;
  readonly target: string;
  readonly reason: Reason;
  /** The numbers that explain a refused step, such as the etcd member counts `{n: 3, healthy: 2, quorum: 2}`. */
  readonly arithmetic?: Readonly<Record<string, unknown>>;
}
