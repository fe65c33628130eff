/** A cluster in a fleet upgrade, and its health. */
import { KILL_RECOVERY_MS, RECONNECT_MS } from '../machines/machine-history';
import type { UpgradeTiming } from '../maintenance/upgrade-start';
import type { StoredMove } from '../planner/model/move-view';
import type { HeldPeriod } from '../planner/model/verdict';
import { OVERLOADED } from '../planner/observe/health/observe-overload';
import { unheldMs } from '../planner/status/verdict/record-holds';
import { STOPS, UPGRADES } from '../planner/status/condition-queries';
import type { Condition } from '../shared/condition';
import type { ConditionType } from '../shared/condition-names';
import type { TalosReturn } from '../versions/talos-return';
import type { AskedVersions } from '../versions/version-verdict';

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
] as const;
export type MemberCause = (typeof MEMBER_CAUSES)[number];

/** The only conditions of a cluster that a fleet upgrade loads. A rule that reads another one must add it here. */
export const MEMBER_CONDITIONS: readonly ConditionType[] = [
  'Ready',
  'APIServerAvailable',
  'LeadersElected',
  'TalosUpToDate',
  'KubernetesUpToDate',
  'ConfigUpToDate',
  'KonnectivityUpToDate',
  'KonnectivityReady',
];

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
  /** The cluster's current state; absent if it was deleted. */
  readonly cluster?: MemberCluster;
}

export interface MemberCluster extends Required<AskedVersions> {
  readonly state: string;
  readonly isDeleting: boolean;
  /** The cluster's status reflects its current spec and platform config. */
  readonly isObserved: boolean;
  /** Why the tenant or the platform has put the cluster on hold. */
  readonly held?: string;
  /** When a pause or a freeze withheld its steps. */
  readonly heldPeriods?: readonly HeldPeriod[] | null;
  readonly conditions: readonly Condition[];
  readonly timing?: UpgradeTiming;
  /** The cluster no longer follows the minor version, or another release is due. */
  readonly isNotDue?: boolean;
  /** When the fleet upgrade gave the cluster its versions or platform config, in ISO 8601. */
  readonly begunAt?: string | null;
  /** Its spec has changed since then. */
  readonly hasChanged?: boolean;
  /** When its platform config waited, before any of it was applied. */
  readonly configWait?: HeldPeriod | null;
  readonly move?: StoredMove | null;
  /** Until it has ended, the names of the providers at which the control plane has machines or gets its next ones. */
  readonly providers?: readonly string[];
  /** It has registered control-plane nodes, or no konnectivity. */
  readonly isExposed?: boolean;
  readonly isDown?: boolean;
  readonly isRestoring?: boolean;
  /** The newest verified backup. */
  readonly newestBackupId?: string | null;
  /** Its latest restore that has ended. */
  readonly lastRestore?: (LostWrites & { readonly endedAt: string }) | null;
  /** When a person last cancelled a restore of it, in ISO 8601. Absent while it is available. */
  readonly restoreCancelledAt?: string | null;
  readonly isRotating?: boolean;
  /** The cluster got the target versions in another way than from this fleet upgrade. */
  readonly isStartedByTenant?: boolean;
  /** Its control plane runs on the tenant's machines. */
  readonly isSelfHosted?: boolean;
  readonly failsHealthCheck?: boolean;
  /** When its machines were last probed, and when probing last resumed after a break, in ISO 8601. */
  readonly probes?: { readonly latestAt: string | null; readonly resumedAt: string | null } | null;
  /** When one of its konnectivity servers was last seen down after a kill, in ISO 8601. */
  readonly konnectivityKilledAt?: string | null;
  /** An admission webhook that intercepts leases can stop its controllers. */
  readonly hasLeaseWebhook?: boolean | null;
  /** Its controller manager or scheduler has led on no member since it last changed. */
  readonly lacksLeaderProof?: boolean | null;
  /** Its latest config rollback began while kills cut off such a webhook. */
  readonly rolledBackDuringKills?: boolean | null;
  /** Set once the control plane has the versions. `blocked` means that a worker is down and none is being upgraded. */
  readonly remainingWorkers?: 'upgrading' | 'blocked' | null;
  /** Its Talos release has failed for a cause that its tenant controls, on a machine that may be gone. */
  readonly isTenantHalt?: boolean;
  /** A Talos upgrade that stops holds no other change. One that stopped before 0.9.0 does. */
  readonly takesBack?: boolean;
  /** The platform chose its Talos version. */
  readonly isPlatformTalos?: boolean;
  readonly talosReturns?: readonly TalosReturn[] | null;
  /** The kinds of machines on which an upgrade or a config has failed. */
  readonly failedOn?: readonly ('managed' | 'offered' | 'tenant')[] | null;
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
}

export type Outcome = Omit<MemberChange, 'clusterId'>;

/** An upgraded cluster that is degraded this long has failed. A reboot takes less. */
export const DEGRADED_LIMIT_MS = 5 * 60_000;

export const countTenants = (members: readonly Pick<FleetMember, 'name'>[]): number =>
  new Set(members.map(({ name }) => name.split('/')[0])).size;

export const readyOf = ({ conditions }: MemberCluster): Condition | undefined =>
  conditions.find(({ type }) => type === 'Ready');

/** After an outage of Quorate, a cluster's conditions are first outdated, and then show machines that are reconnecting. */
export function hasSettled({ probes }: MemberCluster, now: Date): boolean {
  const msSince = (at: string | null | undefined): number => now.getTime() - Date.parse(at ?? '');
  return !(msSince(probes?.latestAt) >= RECONNECT_MS || msSince(probes?.resumedAt) < RECONNECT_MS);
}

/** The time under a hold counts toward no limit, because a withheld step may be what the cluster needs. */
export const unheldSince = (
  { heldPeriods }: MemberCluster,
  at: string | null | undefined,
  now: Date,
): number => unheldMs(heldPeriods ?? [], new Date(at ?? ''), now);

export const hasRecentKill = (cluster: MemberCluster, now: Date): boolean =>
  unheldSince(cluster, cluster.konnectivityKilledAt, now) < KILL_RECOVERY_MS;

/** Anyone can get a konnectivity server killed. That cuts off the webhooks, and one of them may then stop the controllers. */
export const isStoppedByKill = (cluster: MemberCluster, now: Date): boolean =>
  hasRecentKill(cluster, now) && cluster.hasLeaseWebhook === true;

export const isLongDegraded = (cluster: MemberCluster, now: Date): boolean =>
  hasSettled(cluster, now) &&
  cluster.state === 'Degraded' &&
  !isStoppedByKill(cluster, now) &&
  unheldSince(cluster, readyOf(cluster)?.lastTransitionTime, now) >= DEGRADED_LIMIT_MS;

export const unfinishedUpgrades = ({ conditions }: MemberCluster): Condition[] =>
  conditions.filter(({ type, status }) => UPGRADES.includes(type) && status !== 'True');

/** Whether the condition is that of a Talos upgrade without which the cluster goes on. */
export const isGivenUp = ({ takesBack }: MemberCluster, { type, reason }: Condition): boolean =>
  takesBack === true && type === 'TalosUpToDate' && STOPS.includes(reason);

export const isOutsideWindow = (cluster: MemberCluster): boolean =>
  unfinishedUpgrades(cluster).some(({ reason }) => reason === 'OutsideWindow');

/** Whether the tenant has changed the cluster since the rollout reached it. */
export const hasOwnChange = ({ hasChanged, isRestoring, isRotating }: MemberCluster): boolean =>
  hasChanged === true || isRestoring === true || isRotating === true;

/** A release or a config that cuts off the webhook looks the same, so this counts as a tenant's failure. */
export const isBlockedByWebhook = ({ conditions }: MemberCluster): boolean =>
  conditions.some(({ reason }) => reason === 'BlockedByWebhook');

/** The tenant's load is the likely cause. A release or a config may need more memory too, so it counts as a tenant's failure. */
export const hasOverload = ({ conditions }: MemberCluster): boolean =>
  conditions.some(({ reason }) => reason === OVERLOADED);

/** Whether the tenant's own change, or the data that filled etcd, explains why the cluster is unhealthy. */
export const hasTenantCause = (cluster: MemberCluster): boolean =>
  hasOwnChange(cluster) || readyOf(cluster)?.reason === 'NoSpace';

/** A cluster whose changed components have not led has only shown that they start, so it is no canary. */
export const done = ({ lacksLeaderProof }: MemberCluster): Outcome =>
  lacksLeaderProof === true
    ? {
        state: 'Done',
        cause: 'Unproven',
        message:
          'no member was seen to hold the leader leases, so the cluster does not count toward its stage',
      }
    : { state: 'Done', message: '' };

export const unhealthy = (cluster: MemberCluster): Outcome => ({
  state: 'Failed',
  message: `unhealthy since the upgrade: ${readyOf(cluster)?.message ?? ''}`,
  ...((hasOverload(cluster) || isBlockedByWebhook(cluster)) && { isTenantFailure: true }),
});

export const degraded = (cluster: MemberCluster): Outcome => ({
  ...unhealthy(cluster),
  isTenantFailure:
    cluster.isSelfHosted === true ||
    hasTenantCause(cluster) ||
    hasOverload(cluster) ||
    isBlockedByWebhook(cluster),
});
