/** Keeps the acknowledgement of a failure that is tried again from passing to another failure. */
interface Forgiven {
  readonly forgiven: number;
  readonly forgivenTenants: number | null;
}

interface Failure {
  readonly clusterId: string;
  /** `TENANT/CLUSTER`. */
  readonly name: string;
  readonly tenantFailure: boolean | null;
}

/** `failures` are listed oldest first. A resume acknowledges all that exist, so the acknowledged ones are the oldest. */
export function forgivenAfterRetry(
  { forgiven, forgivenTenants }: Forgiven,
  failures: readonly Failure[],
  retriedIds: readonly string[],
): Forgiven {
  const stays = ({ clusterId }: Failure): boolean => !retriedIds.includes(clusterId);
  const tenantsOf = (some: readonly Failure[]): string[] => [
    ...new Set(some.filter((one) => one.tenantFailure === true).map(({ name }) => name.split('/')[0] ?? '')),
  ];
  const left = tenantsOf(failures.filter(stays));
  const acknowledged = tenantsOf(failures).slice(0, forgivenTenants ?? 0);
  const retriedOfPlatform = failures.filter((one) => one.tenantFailure !== true && !stays(one));
  return {
    forgiven: Math.max(0, forgiven - retriedOfPlatform.length),
    forgivenTenants: acknowledged.filter((tenant) => left.includes(tenant)).length,
  };
}
