/** Decides at which size a control plane counts, above all during a resize. */
import { isOperatorPause } from '../access/pause-owner';
import type { FormerSize } from '../quota/size-quotas';
import { isSameShape, type MachineShape } from '../sizes/size-tiers';
import type { UsagePeriod } from './usage-period';

interface RunningMachine {
  readonly shape: MachineShape;
  /** The shape that its request set asks for now. */
  readonly wantedShape: MachineShape;
  readonly requestedAt: string;
}

export interface Pause {
  readonly by: string;
  readonly at: string;
}

export interface Sizing {
  /** The size in the template. Null for a control plane on the tenant's own machines. */
  readonly size: string | null;
  /** The number of machines of that size. */
  readonly replicas: number | null;
  /** When `ControlPlaneSized` became true. Null if it is not, or if it describes an earlier template. */
  readonly sizedAt: string | null;
  readonly formerSizes: readonly FormerSize[];
  readonly machines: readonly RunningMachine[];
  readonly pause: Pause | null;
}

export const isTenantPause = (pause: Pause | null): boolean => pause !== null && !isOperatorPause(pause);

/** A size counts once it is reached. Until then, the tier of the `latest` period counts. */
export function billedTier(cluster: Sizing, latest: UsagePeriod | null): string {
  const { size, sizedAt, formerSizes, pause } = cluster;
  if (size === null || sizedAt !== null) {
    return size ?? 'self-hosted';
  }
  if (latest === null) {
    // The size may have changed while the cluster was being created.
    return sizeOfLargestMachine(cluster, size, 0) ?? size;
  }
  const { billedAs } = latest;
  if (size === billedAs && hasOnlyWantedMachines(cluster)) {
    return billedAs;
  }
  // A tenant that pauses a resize, or keeps changing it, would otherwise keep the larger machines at the old size.
  const since = Date.parse(latest.startedAt);
  const hasLeftUnbilledSize = formerSizes.some(
    (one) => one.size !== billedAs && Date.parse(one.until) > since,
  );
  const isHeldBack = isTenantPause(pause) || hasLeftUnbilledSize;
  return (isHeldBack ? sizeOfLargestMachine(cluster, size, since) : undefined) ?? billedAs;
}

const hasOnlyWantedMachines = ({ machines, replicas }: Sizing): boolean =>
  machines.length <= (replicas ?? 0) &&
  machines.every(({ shape, wantedShape }) => isSameShape(shape, wantedShape));

/** The size for which the largest and newest machine was requested, if that was after `since`. */
function sizeOfLargestMachine(
  { machines, formerSizes }: Sizing,
  size: string,
  since: number,
): string | undefined {
  const [largest] = machines.toSorted(
    (a, b) =>
      b.shape.memoryBytes - a.shape.memoryBytes ||
      b.shape.cpus - a.shape.cpus ||
      Date.parse(b.requestedAt) - Date.parse(a.requestedAt),
  );
  if (largest === undefined || Date.parse(largest.requestedAt) <= since) {
    return undefined;
  }
  const { shape, wantedShape, requestedAt } = largest;
  // Sizes can share a shape, so the time of the request decides among them. `formerSizes` has the oldest first.
  const former = formerSizes.find(
    (one) =>
      isSameShape(one.shape, shape) &&
      (Date.parse(one.until) >= Date.parse(requestedAt) || !isSameShape(shape, wantedShape)),
  );
  return former?.size ?? size;
}
