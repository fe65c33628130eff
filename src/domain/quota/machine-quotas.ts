/** The quotas that limit a tenant's new workers. A machine counts from its request until it is destroyed. */
import { counted } from '../shared/counted';

export interface MachineQuota {
  /** The offered class that the quota limits; absent for the quota of all machines. */
  readonly className?: string;
  readonly limit: number;
  /** The machines that count toward it, including those that are leaving. */
  readonly held: number;
  /** Those of them that a repair has replaced, and whose wipe is not ordered yet. Absent if there are none. */
  readonly repaired?: number;
}

/** The old workers that wait for a pool's new ones. */
export interface Predecessors {
  readonly exist: boolean;
  /** One of them has the offered class of the new ones. */
  readonly shareClass: boolean;
}

export const NO_PREDECESSORS: Predecessors = { exist: false, shareClass: false };

/** How far new workers may exceed a quota while the old ones that they replace count toward it too. */
export const surgeAllowance = ({ limit }: MachineQuota): number => Math.ceil(limit / 10);

/** Selects the quotas that a worker counts toward. */
export const quotasOf = (quotas: readonly MachineQuota[], offeredClass: string | undefined): MachineQuota[] =>
  quotas.filter(({ className }) => className === undefined || className === offeredClass);

export const countsPredecessor = (
  { className }: MachineQuota,
  { exist, shareClass }: Predecessors,
): boolean => (className === undefined ? exist : shareClass);

/** How many more workers a quota allows. */
export function roomIn(quota: MachineQuota, predecessors: Predecessors): number {
  const allowance = countsPredecessor(quota, predecessors) ? surgeAllowance(quota) : 0;
  return Math.max(0, quota.limit + allowance - quota.held);
}

export function describeShortage({ className, limit, held }: MachineQuota): string {
  const quota = counted(limit, 'machine') + (className === undefined ? '' : ` of class ${className}`);
  return `the quota is ${quota}, and the tenant has ${held}, counting old workers until they are destroyed`;
}
