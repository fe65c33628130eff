/**
 * The fleet circuit breaker. When many machines of a failure domain, a provider or the installation fail together, the cause
 * is unlikely to be the machines, and repairing or replacing them does harm. Remediation pauses there.
 */

export const MIN_FAILING_CLUSTERS = 3;
/** Applies where tenants share offered workers. If fewer tenants have machines there, all must be affected. */
const MIN_FAILING_TENANTS = 3;
const MIN_FAILING_SHARE = 0.3;
/** How long a breaker stays open after an outage, so that machines can become healthy. */
export const COOL_DOWN_MS = 10 * 60_000;

/** How long a machine must fail before it counts. It is shorter than the outage that any repair needs. */
export const MIN_FAILURE_MS = 30_000;
/** A failure that begins this soon after a machine got a config or a repair is attributed to that step. */
export const DISTURBANCE_MS = 5 * 60_000;

export interface Placement {
  readonly providerId: string;
  readonly failureDomain: string | null;
}

export interface MachineFailure {
  readonly clusterId: string;
  readonly tenantId: string;
  readonly since: Date;
  /** The machine is unhealthy, but its Talos API answers and its provider lists it. */
  readonly isReachable: boolean;
  /** The machine is being upgraded or rebooted into a config, or wiped for a restore. */
  readonly isPlanned: boolean;
  /** When the machine last got a config, and when it was last repaired. */
  readonly disturbedAt: readonly Date[];
}

/** The machines of one provider and failure domain that were healthy once and should be running. */
export interface MachineGroup extends Placement {
  /** The provider's name, as `tenant/provider`. */
  readonly providerName: string;
  readonly ofPlatform: boolean;
  /** The tenants that have machines here, if the provider offers them workers, which they can shut down. */
  readonly sharedBy: readonly string[] | null;
  readonly machines: number;
  readonly failures: readonly MachineFailure[];
}

export interface Breaker {
  readonly id: string;
  /** The display name, such as `provider platform/metal`. */
  readonly scope: string;
  readonly ofPlatform: boolean;
  readonly machines: number;
  readonly failingMachines: number;
  readonly failingClusters: number;
  readonly openedAt: Date;
  /** When the failure rate dropped below the breaker's threshold. */
  readonly recoveredAt: Date | null;
  /** When an operator released the breaker. Only later failures open it again. */
  readonly releasedAt: Date | null;
}

type Scope = Pick<Breaker, 'id' | 'scope' | 'ofPlatform' | 'machines'> &
  Pick<MachineGroup, 'failures'> & { readonly sharedBy: readonly string[] };

const INSTALLATION = 'installation';

/** The ids of the breakers that cover a machine, widest first. */
export const breakerIdsOf = ({ providerId, failureDomain }: Placement): readonly string[] => [
  INSTALLATION,
  providerId,
  ...(failureDomain === null ? [] : [`${providerId}/${failureDomain}`]),
];

/** Whether the breaker pauses remediation for any machine of the provider. */
export const coversProvider = ({ id }: Breaker, providerId: string): boolean =>
  id === INSTALLATION || id.split('/')[0] === providerId;

/** Computes the next state of the circuit breakers. A breaker missing from the result is closed. */
export function nextBreakers(
  groups: readonly MachineGroup[],
  known: readonly Breaker[],
  now: Date,
): readonly Breaker[] {
  const unexplained = groups.map((group) => ({
    ...group,
    failures: group.failures.filter((one) => isFailure(one, now)),
  }));
  return scopesOf(unexplained).flatMap(
    (scope) =>
      advance(
        scope,
        known.find(({ id }) => id === scope.id),
        now,
      ) ?? [],
  );
}

/** Downtime that Quorate caused is not a failure: a tenant can order it for all of its machines at once. */
function isFailure({ since, isPlanned, disturbedAt }: MachineFailure, now: Date): boolean {
  const follows = (at: Date): boolean => since >= at && since.getTime() - at.getTime() < DISTURBANCE_MS;
  return !isPlanned && !disturbedAt.some(follows) && now.getTime() - since.getTime() >= MIN_FAILURE_MS;
}

function advance(
  { failures, sharedBy, ...scope }: Scope,
  known: Breaker | undefined,
  now: Date,
): Breaker | undefined {
  const counts = { ...scope, failingMachines: failures.length, failingClusters: clustersOf(failures) };
  const minTenants = Math.min(MIN_FAILING_TENANTS, new Set(sharedBy).size);
  const isMany = (some: readonly MachineFailure[]): boolean =>
    clustersOf(some) >= MIN_FAILING_CLUSTERS &&
    new Set(some.map(({ tenantId }) => tenantId)).size >= minTenants &&
    some.length >= scope.machines * MIN_FAILING_SHARE;
  const opened = { ...counts, openedAt: now, recoveredAt: null, releasedAt: null };
  if (known === undefined) {
    return isMany(failures) ? opened : undefined;
  }
  const { openedAt, releasedAt } = known;
  if (releasedAt !== null && isMany(failures.filter(({ since }) => since > releasedAt))) {
    return opened;
  }
  const recoveredAt = isMany(failures) ? null : (known.recoveredAt ?? now);
  const isClosed = recoveredAt !== null && now.getTime() - recoveredAt.getTime() >= COOL_DOWN_MS;
  return isClosed ? undefined : { ...counts, openedAt, recoveredAt, releasedAt };
}

const clustersOf = (failures: readonly MachineFailure[]): number =>
  new Set(failures.map(({ clusterId }) => clusterId)).size;

/**
 * No tenant may pause remediation for others. Its own providers therefore do not count for the installation, and a managed
 * machine, which a tenant can make unhealthy, counts only when it is unreachable or unlisted.
 */
function scopesOf(groups: readonly MachineGroup[]): readonly Scope[] {
  const scopes = new Map<string, Scope>();
  for (const group of groups) {
    const { ofPlatform, providerName, failureDomain } = group;
    const names = [
      'the installation',
      `provider ${providerName}`,
      `failure domain ${failureDomain} of ${providerName}`,
    ];
    const counted = group.failures.filter(({ isReachable }) => !ofPlatform || !isReachable);
    breakerIdsOf(group).forEach((id, level) => {
      if (ofPlatform || id !== INSTALLATION) {
        const { machines = 0, failures = [], sharedBy = [] } = scopes.get(id) ?? {};
        scopes.set(id, {
          id,
          scope: names[level] ?? id,
          ofPlatform,
          machines: machines + group.machines,
          failures: [...failures, ...counted],
          sharedBy: [...sharedBy, ...(group.sharedBy ?? [])],
        });
      }
    });
  }
  return [...scopes.values()];
}
