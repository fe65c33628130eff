/** A control plane counts from the bootstrap of its etcd until its deletion is requested. */
import { billedTier, isTenantPause, type Pause, type Sizing } from './billed-tier';
import { timeOfChange, type UsageChange, type UsagePeriod } from './usage-period';

export interface Deletion {
  /** The cluster's row no longer exists. */
  readonly isGone: boolean;
  readonly deleteRequestedAt: string | null;
  readonly pause: Pause | null;
}

export interface ControlPlaneUsage extends Sizing, Deletion {
  readonly latest: UsagePeriod | null;
  /** Null also during a restore, which does not end the period. */
  readonly bootstrappedAt: string | null;
  /** When a pause last ended. It matters only if that was after the deletion was requested. */
  readonly resumedAt: string | null;
}

/** A cluster is not deleted while its tenant's pause holds the deletion. */
export const countsAsDeleted = ({ isGone, deleteRequestedAt, pause }: Deletion): boolean =>
  isGone || (deleteRequestedAt !== null && !isTenantPause(pause));

/** The changes that bring a control plane's periods up to date, in order. */
export function controlPlaneUsage(cluster: ControlPlaneUsage, now: Date): UsageChange[] {
  const { latest, bootstrappedAt } = cluster;
  if (countsAsDeleted(cluster)) {
    return latest === null ? [] : endPeriod(cluster, latest, now);
  }
  if (latest !== null) {
    return changeTier(cluster, latest, now);
  }
  if (bootstrappedAt === null) {
    return [];
  }
  const at = timeOfChange([bootstrappedAt], null, now);
  const sizeAtStart = cluster.formerSizes.find(({ until }) => new Date(until) > at)?.size;
  const billedAs = sizeAtStart ?? billedTier(cluster, null);
  return [
    { at, billedAs },
    ...changeTier(cluster, { billedAs, startedAt: at.toISOString(), endedAt: null }, now),
  ];
}

function endPeriod(
  { deleteRequestedAt, resumedAt }: ControlPlaneUsage,
  latest: UsagePeriod,
  now: Date,
): UsageChange[] {
  // A period that ends in the future was closed by a clock that has since been set back.
  const hasEnded = latest.endedAt !== null && new Date(latest.endedAt) <= now;
  return hasEnded ? [] : [{ at: timeOfChange([deleteRequestedAt, resumedAt], null, now) }];
}

function changeTier(cluster: ControlPlaneUsage, latest: UsagePeriod, now: Date): UsageChange[] {
  const billedAs = billedTier(cluster, latest);
  if (latest.endedAt !== null) {
    // The tenant has paused the cluster after it requested the deletion.
    return [{ at: timeOfChange([cluster.pause?.at], latest, now), billedAs }];
  }
  // A resize that needs no new machine leaves `sizedAt` as it was, and is reached as soon as it is requested.
  const { sizedAt, formerSizes } = cluster;
  const times = sizedAt === null ? [] : [sizedAt, ...formerSizes.map(({ until }) => until)];
  return billedAs === latest.billedAs ? [] : [{ at: timeOfChange(times, latest, now), billedAs }];
}
