/** What a provider says about its room. It informs operators, and never refuses a machine. */
import { isFromFuture } from '../shared/clock-skew';
import { MINUTE_MS } from '../shared/units';

export const RESOURCE_KINDS = ['memory', 'cpus', 'storage', 'addresses'] as const;
export type ResourceKind = (typeof RESOURCE_KINDS)[number];

export interface Resource {
  /** Equal for the failure domains and providers that share it, and unique among all kinds. */
  readonly id: string;
  readonly total: number;
  readonly promised: number;
  /** What new machines may still take together; absent if the provider does not limit the sum. */
  readonly available?: number;
  /** The most that one machine may take. */
  readonly machineLimit?: number;
  /** `available` does not limit a machine that takes the place of another. */
  readonly exemptsRepairs?: boolean;
}

export interface DomainCapacity extends Readonly<Partial<Record<ResourceKind, Resource>>> {
  /** Empty if the provider has only one failure domain. */
  readonly name: string;
  /** Why it takes no machine now. */
  readonly problem?: string;
  /** Its only problem is that an operator has closed it. No agent reports this. */
  readonly isOnlyClosed?: true;
}

export interface CapacityReport {
  /** ISO 8601. */
  readonly reportedAt: string;
  readonly domains: readonly DomainCapacity[];
}

/** Agents measure once a minute. */
const CURRENT_MS = 5 * MINUTE_MS;

/** Undefined if there is no report, or it is too old to say anything. */
export function currentDomains(
  report: CapacityReport | null,
  now: Date,
): readonly DomainCapacity[] | undefined {
  const at = Date.parse(report?.reportedAt ?? '');
  return now.getTime() - at <= CURRENT_MS && !isFromFuture(at, now.getTime()) ? report?.domains : undefined;
}
