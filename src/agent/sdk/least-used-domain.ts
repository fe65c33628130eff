import { createHash } from 'node:crypto';
import type { WorkRequest } from './infra-provider';

/**
 * Picks the open failure domain with the fewest machines of the set. Ties go to a different domain for each cluster and for
 * each concurrent request.
 * @param domains all of the provider's domains, in a stable order.
 * @param existing the domain of each machine of the set, if you can list them. Quorate knows only the booted ones.
 */
export function leastUsedDomain(
  domains: readonly string[],
  request: Pick<WorkRequest, 'peerFailureDomains' | 'closedFailureDomains' | 'ordinal' | 'clusterId'>,
  existing: readonly string[] = [],
): string | undefined {
  const { peerFailureDomains, closedFailureDomains = [], ordinal, clusterId } = request;
  const open = domains.filter((domain) => !closedFailureDomains.includes(domain));
  const offset = clusterId === undefined ? 0 : createHash('sha256').update(clusterId).digest().readUInt32BE();
  const first = (offset + ordinal) % open.length;
  const inTurn = [...open.slice(first), ...open.slice(0, first)];
  return leastUsed(leastUsed(inTurn, peerFailureDomains), existing)[0];
}

function leastUsed(domains: readonly string[], uses: readonly string[]): string[] {
  const count = (domain: string): number => uses.filter((use) => use === domain).length;
  const least = Math.min(...domains.map(count));
  return domains.filter((domain) => count(domain) === least);
}
