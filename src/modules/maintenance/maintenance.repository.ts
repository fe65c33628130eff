import type { AskedVersions } from '../../domain/fleet/fleet-member';
import type { FleetUpgradeTerms } from '../../domain/fleet/plan-fleet-upgrade';
import type { PlannedUpgrade } from '../../domain/maintenance/upgrade-start';
import type { Versions } from '../../domain/version/resolve-versions';
import type { NewMember } from '../fleet-upgrades/fleet-upgrade.repository';

export interface RunningCluster extends NewMember, Versions {
  readonly tenantId: string;
  /** The cluster name, without the tenant. */
  readonly cluster: string;
  /** The size of a managed control plane. */
  readonly size: string | null;
  readonly warnedOf: readonly string[];
}

export interface QueuedUpgrade extends PlannedUpgrade {
  /** An operator paused the fleet upgrade, or it halted. */
  readonly onHold: boolean;
  readonly noticeUntil?: string;
}

export interface Enrolment extends Omit<FleetUpgradeTerms, keyof PlannedUpgrade> {
  readonly target: AskedVersions;
  readonly members: readonly NewMember[];
  readonly noticeUntil: Date;
}

/** Reads across tenants, for the platform's own work on their clusters. */
export abstract class MaintenanceRepository {
  /** The running clusters that follow a minor version: managed ones first, and otherwise in no tenant's favor. */
  abstract followers(): Promise<RunningCluster[]>;
  abstract createdBefore(at: Date): Promise<RunningCluster[]>;
  /** The open fleet upgrades in which one cluster is still waiting. */
  abstract queued(clusterId: string): Promise<QueuedUpgrade[]>;
  /**
   * Adds clusters to the open automatic upgrade to a release, which it starts if there is none. A cluster that was
   * refused is added again after a day. Nothing is added once an operator has aborted the upgrade to that release.
   */
  abstract enrol(enrolment: Enrolment, now: Date): Promise<void>;
}
