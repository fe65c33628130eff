/** Decides which resources a cluster gets for the size that its template names. */
import {
  BUILT_IN_TIERS,
  type ChosenSize,
  hasResources,
  offeredTiers,
  type SizeTier,
  type TierResources,
} from './size-tiers';

export interface SizeRequest {
  readonly size: string;
  /** The cluster's size so far; absent for a new cluster. */
  readonly current?: ChosenSize | undefined;
  /** The user asked for this size explicitly, so its latest definition applies even if the name stays. */
  readonly isResize?: boolean | undefined;
}

/** A cluster keeps its resources until a user chooses a size. Undefined if the size is not offered. */
export function chooseSize(
  { size, current, isResize }: SizeRequest,
  tiers: readonly SizeTier[],
): ChosenSize | undefined {
  const offered = tiers.find(({ name, retired }) => name === size && retired !== true);
  if (current?.size === size && (isResize !== true || offered === undefined)) {
    return { size, ...(current.tier && { tier: current.tier }) };
  }
  if (offered === undefined) {
    return undefined;
  }
  const { machines, shape, etcdQuotaBytes } = offered;
  return hasResources({ size }, offered) ? { size } : { size, tier: { machines, shape, etcdQuotaBytes } };
}

/** The smallest offered size that has more of a resource, and no fewer machines. `tiers` are sorted from small to large. */
export const largerSize = (
  current: TierResources,
  tiers: readonly SizeTier[],
  capacity: (tier: TierResources) => number,
): SizeTier | undefined =>
  offeredTiers(tiers).find(
    (other) => other.machines >= current.machines && capacity(other) > capacity(current),
  );

/** Adds the built-in sizes that the operator has not edited, and sorts all from small to large. */
export function withBuiltIn<T extends SizeTier>(stored: readonly T[], complete: (tier: SizeTier) => T): T[] {
  const unedited = BUILT_IN_TIERS.filter(({ name }) => !stored.some((one) => one.name === name));
  return [...stored, ...unedited.map(complete)].sort(
    (a, b) =>
      a.machines - b.machines ||
      a.shape.memoryBytes - b.shape.memoryBytes ||
      a.shape.cpus - b.shape.cpus ||
      (a.name < b.name ? -1 : 1),
  );
}
