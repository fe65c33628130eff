/** Decides which begun upgrades are parked. A parked cluster keeps its target versions, and another takes its place. */
import type { AskedVersions } from '../versions/version-verdict';
import type { FleetMember, MemberCluster } from './fleet-member';
import { upgradeOf } from './member-waits';
import type { VersionsRollout } from './rollout';

/** Draining and upgrading one machine takes less than this. */
const NO_PROGRESS_MS = 30 * 60_000;
/** An automatic upgrade that takes this long, for whatever reason, makes room for other clusters. */
const LONGEST_TURN_MS = 6 * 3_600_000;

export const hasStalled = ({ progressedAt }: FleetMember, now: Date): boolean =>
  now.getTime() - (progressedAt ?? now).getTime() >= NO_PROGRESS_MS;

/** Whether the tenant has started the upgrade itself, or has changed the cluster since the rollout did. */
export const isTenantsChange = ({ begunAt, hasChanged }: MemberCluster): boolean =>
  begunAt === undefined || hasChanged;

export function isUpgradeParked(
  { versions, overridesWindow }: Pick<VersionsRollout, 'versions' | 'overridesWindow'>,
  member: FleetMember,
  cluster: MemberCluster,
  now: Date,
): boolean {
  const { progress, waitsFor } = (cluster.report && upgradeOf(versions, cluster.report)) ?? {};
  return (
    cluster.held !== undefined ||
    isTenantsChange(cluster) ||
    waitsFor === 'tenant' ||
    (waitsFor === 'tenant-machines' && hasStalled(member, now)) ||
    (progress === 'deferred' && !overridesWindow)
  );
}

export function hasHadItsTurn(
  versions: AskedVersions,
  { begunAt, report }: MemberCluster,
  now: Date,
): boolean {
  const starts = [begunAt, report && upgradeOf(versions, report).since];
  return starts.some((at) => at !== undefined && now.getTime() - new Date(at).getTime() >= LONGEST_TURN_MS);
}
