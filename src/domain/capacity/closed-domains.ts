/** Failure domains that an operator has closed to new machines, such as a host that is to be rebooted. */
import { DomainError } from '../shared/errors';
import type { CapacityReport, DomainCapacity } from './capacity-report';

export interface ClosedDomain {
  readonly name: string;
  readonly by: string;
  readonly reason: string;
  /** ISO 8601. */
  readonly at: string;
}

export interface ClosableProvider {
  readonly name: string;
  readonly report: CapacityReport | null;
  readonly placed: readonly { readonly domain: string }[];
  readonly closed: readonly ClosedDomain[];
  /** Its active agents that would still place machines in a closed failure domain. */
  readonly olderAgents: readonly string[];
}

export const findClosed = ({ closed }: ClosableProvider, domain: string): ClosedDomain | undefined =>
  closed.find(({ name }) => name === domain);

/** An agent reports a closed failure domain like any other, so its room is taken away here. */
export const withClosed = (
  domains: readonly DomainCapacity[],
  closed: readonly Pick<ClosedDomain, 'name'>[],
): DomainCapacity[] =>
  domains.map((domain) =>
    domain.problem === undefined && closed.some(({ name }) => name === domain.name)
      ? { ...domain, problem: 'is closed', isOnlyClosed: true }
      : domain,
  );

/** The names of all failure domains that a provider is known to have. An unnamed one is the empty string. */
export function knownDomains({ report, placed, closed }: ClosableProvider): string[] {
  const named = [...(report?.domains ?? []), ...closed].map(({ name }) => name);
  return [...new Set([...named, ...placed.map(({ domain }) => domain)])].sort();
}

/** Throws FAILURE_DOMAIN_NOT_FOUND. A provider without a report may have failure domains that no machine has shown. */
export function requireDomain(provider: ClosableProvider, domain: string): void {
  const known = knownDomains(provider).filter((name) => name !== '');
  if (provider.report !== null && !known.includes(domain)) {
    const others = known.length === 0 ? 'it names none' : `it has ${known.join(', ')}`;
    const message = `provider ${provider.name} has no failure domain ${domain}; ${others}`;
    throw new DomainError('not-found', 'FAILURE_DOMAIN_NOT_FOUND', message);
  }
}

/** Throws FAILURE_DOMAIN_NOT_FOUND, or CLOSED_DOMAINS_UNSUPPORTED. */
export function admitClosing(provider: ClosableProvider, domain: string): void {
  requireDomain(provider, domain);
  if (provider.olderAgents.length > 0) {
    const agents = provider.olderAgents.join(', ');
    const message = `these agents of provider ${provider.name} cannot close a failure domain: ${agents}`;
    throw new DomainError('refused', 'CLOSED_DOMAINS_UNSUPPORTED', message);
  }
}

/** An older agent can start after a failure domain was closed. It keeps working, so the operator must know. */
export const noteIgnoredClosures = ({ closed, olderAgents }: ClosableProvider): string[] =>
  closed.length > 0 && olderAgents.length > 0
    ? [
        `These agents still place machines in closed failure domains; upgrade them: ${olderAgents.join(', ')}.`,
      ]
    : [];
