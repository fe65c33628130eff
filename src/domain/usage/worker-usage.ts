/** A worker of an offered class counts from when its provider has created it until it is lost or removed. */
import { timeOfChange, type UsageChange, type UsagePeriod } from './usage-period';

export interface WorkerUsage {
  readonly latest: UsagePeriod | null;
  /** Null for a machine of the tenant's own. */
  readonly offeredClass: string | null;
  /** Its state among the cluster's machines. Null once it is removed. */
  readonly state: string | null;
  /** When it was created, lost or removed, whichever came last. */
  readonly changedAt: string | null;
}

/** In these states a worker does not begin to count. One that already counts goes on. */
const UNBILLED_STATES: readonly string[] = ['Requested', 'Provisioning', 'Failed', 'Deleting'];

export function workerUsage(
  { latest, offeredClass, state, changedAt }: WorkerUsage,
  now: Date,
): UsageChange[] {
  const isCounted = latest?.endedAt === null;
  const at = timeOfChange([changedAt], latest, now);
  if (state === null || state === 'Lost') {
    return isCounted ? [{ at }] : [];
  }
  return isCounted || offeredClass === null || UNBILLED_STATES.includes(state)
    ? []
    : [{ at, billedAs: offeredClass }];
}
