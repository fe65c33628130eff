/** The rules for offering a provider's machines to tenants as workers. */
import { DomainError } from '../shared/errors';
import type { ProviderUse } from './placement';

/** What the provider's active agents report about isolating clusters from each other. Unknown until one connects. */
export const ISOLATIONS = ['isolated', 'shared', 'unknown'] as const;
/** `partial` means that a firewall separates clusters, but crafted frames or old blocks may pass. The API shows it as `unknown`. */
export type Isolation = (typeof ISOLATIONS)[number] | 'partial';

/** An agent's heartbeat. */
export interface IsolationClaim {
  readonly providerType?: string | undefined;
  readonly isolatesClusters?: boolean | undefined;
  readonly partlyIsolatesClusters?: boolean | undefined;
}

export interface IsolationReport {
  readonly isolatesClusters: boolean;
  readonly partlyIsolatesClusters: boolean;
  readonly problem: string | null;
}

/** A Proxmox agent that does not know partial isolation relies on Proxmox's firewall alone, which tagged frames pass. */
export function judgeIsolationClaim(claim: IsolationClaim, problem: string | null): IsolationReport {
  const { providerType, isolatesClusters = false, partlyIsolatesClusters } = claim;
  if (providerType === 'proxmox' && isolatesClusters && partlyIsolatesClusters === undefined) {
    const advice =
      'this agent cannot verify that clusters are isolated; upgrade it, and install the guard on each host';
    const both = problem === null ? advice : `${advice}; ${problem}`;
    return { isolatesClusters: false, partlyIsolatesClusters: true, problem: both };
  }
  return { isolatesClusters, partlyIsolatesClusters: partlyIsolatesClusters === true, problem };
}

export interface OfferedProvider {
  readonly name: string;
  readonly isolation: Isolation;
}

/** Throws PROVIDER_HOSTS_CONTROL_PLANES or PROVIDER_NOT_ISOLATED. */
export function admitOffer(
  { name, isolation }: OfferedProvider,
  { aliases, controlPlanes }: Pick<ProviderUse, 'aliases' | 'controlPlanes'>,
  acceptsSharedNetwork: boolean,
): void {
  if (aliases.length + controlPlanes > 0) {
    const message = `provider ${name} hosts managed control planes, so it cannot run tenants' workers`;
    throw new DomainError('refused', 'PROVIDER_HOSTS_CONTROL_PLANES', message);
  }
  if (isolation !== 'isolated' && !acceptsSharedNetwork) {
    const message = {
      unknown: `provider ${name} has no agent yet that could report whether it isolates clusters`,
      partial: `provider ${name} cannot prove that it isolates clusters; \`quorate provider get ${name}\` shows why`,
      shared: `provider ${name} does not isolate clusters from each other, so one tenant could take over another's new machine`,
    }[isolation];
    throw new DomainError('refused', 'PROVIDER_NOT_ISOLATED', message);
  }
}

/** A class stops growing if an agent that does not isolate clusters joins its provider. */
export const isOfferSafe = (offer: {
  readonly isolation: Isolation;
  readonly sharedNetwork: boolean;
}): boolean => offer.sharedNetwork || offer.isolation === 'isolated' || offer.isolation === 'unknown';
