/** Decides which addresses a tenant can get. */
import { covers } from '../access/cluster-patterns';
import type { NamedCluster } from '../access/principal';
import { listAddresses, type AddressRange } from './address-range';
import { isAssigned, type Assignment } from './assignment';

export interface Supply {
  readonly range: AddressRange;
  /** Those of all tenants and providers that are assigned, may still be in a firewall, or are quarantined. */
  readonly assignments: readonly Assignment[];
  /** The addresses of the platform's machines. */
  readonly machines: readonly string[];
  /** The time of a platform restore that lost changes, while the free addresses are quarantined because of it. */
  readonly restsFrom: Date | null;
}

export interface Claimant {
  readonly tenantId?: string | undefined;
  readonly clusterId?: string | undefined;
  /** The cluster from whose backup this one was created. */
  readonly sourceId?: string | undefined;
  /** The scope of a limited caller. Another cluster's released address may still get that cluster's traffic. */
  readonly granted?: readonly NamedCluster[] | undefined;
}

/**
 * Lists the addresses in the order in which the claimant gets them. A tenant's own released addresses need no
 * quarantine and come first, so a tenant cannot exhaust the range by releasing addresses and asking again.
 */
export function freeAddresses(
  { range, assignments, machines, restsFrom }: Supply,
  { tenantId, clusterId, sourceId, granted }: Claimant,
): string[] {
  const isOwn = (one: Assignment): boolean =>
    !isAssigned(one) &&
    one.tenantId === tenantId &&
    one.clusterName !== null &&
    one.clusterId !== sourceId &&
    (granted === undefined || covers(granted, { id: one.clusterId, name: one.clusterName }));
  const taken = new Set([...machines, ...assignments.filter((one) => !isOwn(one)).map((one) => one.address)]);
  const untaken = listAddresses(range).filter((address) => !taken.has(address));
  // The lost changes may have given any address that was free to another tenant.
  const own = assignments.filter(
    (one) => isOwn(one) && untaken.includes(one.address) && Number(one.releasedAt) > Number(restsFrom),
  );
  const ordered = [...own.filter((one) => one.clusterId === clusterId), ...own].map(({ address }) => address);
  return [...new Set([...ordered, ...(restsFrom === null ? untaken : [])])];
}
