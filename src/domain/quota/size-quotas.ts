/** Limits how many managed control planes of each size a tenant has. One counts until its machines are gone. */
import { counted } from '../shared/counted';
import { DomainError } from '../shared/errors';
import { isSameShape, resourcesOf, type ChosenSize, type MachineShape } from '../sizes/size-tiers';

/** The key whose limit applies to every size that is not named. */
export const OTHER_SIZES = '*';

/** Control planes by the name of their size; null is no limit. */
export type SizeLimits = Readonly<Record<string, number | null>>;

export const NO_SIZE_LIMITS: SizeLimits = { [OTHER_SIZES]: null };

export interface SizeTerms {
  readonly own: SizeLimits;
  readonly defaults: SizeLimits;
}

export interface SizeLimit {
  readonly limit: number | null;
  /** The tenant has no limit of its own for this size. */
  readonly isDefault: boolean;
}

/** A size that a control plane had before a resize. */
export interface FormerSize {
  readonly size: string;
  readonly shape: MachineShape;
  /** The time of the resize, in ISO 8601. */
  readonly until: string;
}

export interface SizeHolding {
  readonly cluster: string;
  readonly current: ChosenSize;
  readonly former: readonly FormerSize[];
  /** Its machines that are not destroyed yet. They are needed only if it has former sizes. */
  readonly machines: readonly { readonly shape: MachineShape; readonly requestedAt: string }[];
}

function findLimit(limits: SizeLimits, size: string): number | null | undefined {
  return Object.hasOwn(limits, size) ? limits[size] : limits[OTHER_SIZES];
}

export function limitOfSize({ own, defaults }: SizeTerms, size: string): SizeLimit {
  const limit = findLimit(own, size);
  return limit === undefined
    ? { limit: findLimit(defaults, size) ?? null, isDefault: true }
    : { limit, isDefault: false };
}

/** A former size counts while a machine has its shape, or more of its machines are left than the current size has. */
function heldFormerSizes({ current, former, machines }: SizeHolding): FormerSize[] {
  const wanted = resourcesOf(current);
  return former.filter(({ shape, until }) => {
    const alike = machines.filter((machine) => isSameShape(machine.shape, shape));
    if (wanted === undefined || !isSameShape(shape, wanted.shape)) {
      return alike.length > 0;
    }
    const older = alike.filter(({ requestedAt }) => Date.parse(requestedAt) <= Date.parse(until));
    return older.length > wanted.machines;
  });
}

const holdsSize = (holding: SizeHolding, size: string): boolean =>
  holding.current.size === size || heldFormerSizes(holding).some((former) => former.size === size);

export const countControlPlanes = (holdings: readonly SizeHolding[], size: string): number =>
  holdings.filter((holding) => holdsSize(holding, size)).length;

/** The former sizes to store when a control plane leaves its current size for `size`. */
export function formerSizesAfterResize(holding: SizeHolding, size: string, now: Date): FormerSize[] {
  const shape = resourcesOf(holding.current)?.shape;
  const left = shape === undefined ? [] : [{ size: holding.current.size, shape, until: now.toISOString() }];
  return [...heldFormerSizes(holding), ...left].filter((former) => former.size !== size);
}

/** Throws QUOTA_EXCEEDED. A control plane may always return to a size that it still counts toward. */
export function admitSize(
  { cluster, size }: { readonly cluster: string; readonly size: string },
  limit: number,
  holdings: readonly SizeHolding[],
): void {
  const holders = holdings.filter((holding) => holdsSize(holding, size));
  if (holders.length < limit || holders.some((holding) => holding.cluster === cluster)) {
    return;
  }
  const resized = holders.some(({ current }) => current.size !== size)
    ? ', counting resized ones until their old machines are destroyed'
    : '';
  const message = `the quota is ${counted(limit, 'control plane')} of size ${size}; ${holders.length + 1} requested${resized}`;
  throw new DomainError('limited', 'QUOTA_EXCEEDED', message, {
    help: 'Choose a size with room in quorate tenant quota, or ask the platform operator for a higher quota.',
  });
}
