import type { VersionPart } from '../../version/resolve-versions';
import type { BlockedDrain } from './drain';

/** Whose work the pending upgrades and config changes are. Only the platform's waits for the maintenance window. */
export interface MaintenanceView {
  /** How often someone has asked for machines to be upgraded or reconfigured at once. */
  readonly requested: number;
  /** When someone last asked for that. */
  readonly requestedAt?: Date;
  /** The value of `requested` when such work last ended. */
  readonly settled: number;
  /** When the latest patch upgrade began. */
  readonly patchedAt?: Date;
  /** When the platform last began an upgrade that keeps to the window. */
  readonly upgradedAt?: Date;
  /** The versions in the spec that the platform chose. */
  readonly platformVersions?: readonly VersionPart[];
  /** The latest Talos target that all machines were seen to run. */
  readonly reachedTalos?: string;
  /** When someone last started the platform's waiting work. */
  readonly startedAt?: Date;
  /** When an operator last let the platform's blocked work ignore disruption budgets. */
  readonly budgetsOverriddenAt?: Date;
  readonly blockedDrain?: BlockedDrain;
}
