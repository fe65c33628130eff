/** A cluster in a fleet upgrade, and its health. */
import type { UpgradeTiming } from '../maintenance/upgrade-start';
import type { Condition } from '../shared/condition';

export const MEMBER_STATES = ['Waiting', 'Upgrading', 'Done', 'Failed', 'Skipped'] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

/** The target versions, without `v`. At least one is set. */
export interface AskedVersions {
  readonly talosVersion?: string;
  readonly kubernetesVersion?: string;
}

export interface FleetMember {
  readonly clusterId: string;
  /** The cluster's name, as `TENANT/CLUSTER`. */
  readonly name: string;
  readonly state: MemberState;
  readonly message: string;
  readonly endedAt?: Date;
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
  readonly conditions: readonly Condition[];
  readonly timing?: UpgradeTiming;
  /** The cluster no longer follows the minor version, or another release is due. */
  readonly isNotDue?: boolean;
  /** When the cluster got the upgrade's platform config, in ISO 8601. */
  readonly begunAt?: string | null;
  /** Its spec has changed since then. */
  readonly hasChanged?: boolean;
  readonly isRestoring?: boolean;
}

export interface MemberChange {
  readonly clusterId: string;
  readonly state: MemberState;
  readonly message: string;
}

export type Outcome = Omit<MemberChange, 'clusterId'>;

/** An upgraded cluster that is degraded this long has failed. A reboot takes less. */
export const DEGRADED_LIMIT_MS = 5 * 60_000;

export const readyOf = ({ conditions }: MemberCluster): Condition | undefined =>
  conditions.find(({ type }) => type === 'Ready');

export const isLongDegraded = (cluster: MemberCluster, now: Date): boolean =>
  cluster.state === 'Degraded' &&
  now.getTime() - Date.parse(readyOf(cluster)?.lastTransitionTime ?? '') >= DEGRADED_LIMIT_MS;

export const unhealthy = (cluster: MemberCluster): Outcome => ({
  state: 'Failed',
  message: `unhealthy since the upgrade: ${readyOf(cluster)?.message ?? ''}`,
});
