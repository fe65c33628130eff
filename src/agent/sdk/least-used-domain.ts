import type { WorkRequest } from './infra-provider';

/**
 * Picks the failure domain with the fewest machines of the set. Concurrent requests break ties differently.
 * @param domains all of the provider's domains, in a stable order.
 */
export function leastUsedDomain(
  domains: readonly string[],
  { peerFailureDomains, ordinal }: Pick<WorkRequest, 'peerFailureDomains' | 'ordinal'>,
): string | undefined {
  const used = (domain: string): number => peerFailureDomains.filter((peer) => peer === domain).length;
  const least = Math.min(...domains.map(used));
  const equal = domains.filter((domain) => used(domain) === least);
  return equal[ordinal % equal.length];
}
