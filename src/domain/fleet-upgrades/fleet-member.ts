/** A cluster in a fleet upgrade. The planner judges its health and its changes, and states them in its report. */
import type { UpgradeOrder } from '../clusters/upgrade-order';
import type { UpgradeTiming } from '../maintenance/upgrade-start';
import type { ChangeReport, Fault } from '../planner/model/change-report';
import type { StoredMove } from '../planner/model/move-view';
import type { StoredVerdict } from '../planner/model/verdict';
import { blameOf } from '../planner/observe/changes/blame';
import type { TalosReturn } from '../versions/talos-return';
import type { AskedVersions } from '../versions/version-verdict';
import type { OrderWait } from './order-wait';

export const MEMBER_STATES = ['Waiting', 'Upgrading', 'Done', 'Failed', 'Skipped'] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

/** Why a cluster has its state. Every skipped cluster has a cause, so that the result can count them by reason. */
export const MEMBER_CAUSES = [
  'Degraded',
  'NotDue',
  'Restored',
  'NoRestoreNeeded',
  'NotRestored',
  'MinorUpgrade',
  'NoUpgradePath',
  'VersionPolicy',
  'NoBackup',
  'Refused',
  'Deleted',
  'Aborted',
  'Superseded',
  'Unfinished',
  'InternalError',
  'Unproven',
  'Withdrawn',
  'Held',
] as const;
export type MemberCause = (typeof MEMBER_CAUSES)[number];

/** The period whose writes a restore has discarded, in ISO 8601. It begins with the backup. */
export interface LostWrites {
  readonly from: string;
  readonly until: string;
}

export interface FleetMember {
  readonly clusterId: string;
  /** The cluster's name, as `TENANT/CLUSTER`. */
  readonly name: string;
  readonly state: MemberState;
  readonly message: string;
  readonly cause?: MemberCause | undefined;
  readonly endedAt?: Date;
  /** When its state or message last changed. */
  readonly progressedAt?: Date;
  /** It failed on machines that its tenant controls, or for a cause that its tenant set. */
  readonly isTenantFailure?: boolean | undefined;
  /** It counts only while the cluster is waiting. */
  readonly orderWait?: OrderWait | undefined;
  /** The cluster's current state; absent if it was deleted. */
  readonly cluster?: MemberCluster;
}

export interface MemberCluster extends Required<AskedVersions> {
  readonly state: string;
  readonly isDeleting: boolean;
  /** Undefined unless it is about the current spec and platform config, and a recent probe confirms it. */
  readonly report: ChangeReport | undefined;
  /** Why the tenant or the platform has put the cluster on hold. */
  readonly held: string | undefined;
  readonly verdict: Pick<StoredVerdict, 'status' | 'heldPeriods' | 'configWait'>;
  readonly timing: UpgradeTiming;
  readonly order: UpgradeOrder;
  /** It expires, so it holds no later cluster. */
  readonly hasLifetime: boolean;
  /** The failures of earlier clusters up to this time no longer hold it. */
  readonly releasedAt: string | undefined;
  /** The cluster no longer follows the minor version, or another release is due. */
  readonly isNotDue?: boolean;
  /** When the fleet upgrade gave the cluster its versions or platform config. Undefined if it got them in another way. */
  readonly begunAt: Date | undefined;
  /** Its spec has changed since then. */
  readonly hasChanged: boolean;
  readonly talosReturns: readonly TalosReturn[];
  readonly move: StoredMove | undefined;
  /** Until it has ended, the names of the providers at which the control plane has machines or gets its next ones. */
  readonly providers: readonly string[];
  /** It has registered control-plane nodes, or no konnectivity. */
  readonly isExposed: boolean;
  readonly isRestoring: boolean;
  /** The newest verified backup. */
  readonly newestBackupId: string | undefined;
  /** Its latest restore that has ended. */
  readonly lastRestore: (LostWrites & { readonly endedAt: string }) | undefined;
  /** When a person last cancelled a restore of it. Undefined while it is available. */
  readonly restoreCancelledAt: Date | undefined;
}

/** A cluster that has not ended, with what its state depends on. */
export interface MemberCheck {
  readonly state: 'Waiting' | 'Upgrading';
  readonly message: string;
  readonly cause?: MemberCause | undefined;
  readonly cluster: MemberCluster;
  /** Once begun, it holds no place in the stage. */
  readonly isParked: boolean;
  /** These three describe the fleet upgrade. */
  readonly isAborted: boolean;
  readonly isHalted: boolean;
  readonly startedAt: Date;
  readonly now: Date;
}

export interface MemberChange {
  readonly clusterId: string;
  readonly state: MemberState;
  readonly message: string;
  readonly cause?: MemberCause | undefined;
  readonly isTenantFailure?: boolean | undefined;
  /** Set if a cluster of a lost site has been restored. */
  readonly lostWrites?: LostWrites | undefined;
  /** Undefined leaves it as it is. */
  readonly orderWait?: OrderWait | undefined;
}

export type Outcome = Omit<MemberChange, 'clusterId'>;

export const tenantOf = ({ name }: Pick<FleetMember, 'name'>): string => name.slice(0, name.indexOf('/'));

export const countTenants = (members: readonly Pick<FleetMember, 'name'>[]): number =>
  new Set(members.map(tenantOf)).size;

/** A cluster whose changed components have not led has only shown that they start, so it is no canary. */
export const done = ({ hasLed }: ChangeReport): Outcome =>
  hasLed
    ? { state: 'Done', message: '' }
    : {
        state: 'Done',
        cause: 'Unproven',
        message:
          'no member was seen to hold the leader leases, so the cluster does not count toward its stage',
      };

/** Operators read Talos's error only if the tenant has not changed the cluster, because it can quote a patch. */
export const failed = ({ hasChanged }: MemberCluster, fault: Fault): Outcome => ({
  state: 'Failed',
  message: (hasChanged ? undefined : fault.error) ?? fault.message,
  isTenantFailure: blameOf(fault, hasChanged) !== 'change',
});
