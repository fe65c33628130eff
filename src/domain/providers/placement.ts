/** The rules for where managed control planes run. No provider has both control planes and offered classes. */
import { counted } from '../shared/counted';
import { DomainError } from '../shared/errors';

export const aliasesOf = (provider: {
  readonly alias: string | null;
  readonly moreAliases: readonly string[] | null;
}): string[] => (provider.alias === null ? [] : [provider.alias, ...(provider.moreAliases ?? [])]);

/** What depends on a provider of the platform. */
export interface ProviderUse {
  readonly id: string;
  readonly name: string;
  readonly aliases: readonly string[];
  readonly offeredClasses: readonly string[];
  readonly isLost: boolean;
  /** The control planes that have machines there, get their next ones there, or are moving there, also from a lost site. */
  readonly controlPlanes: number;
  /** All its machines and open requests, also those that no cluster has. */
  readonly machines: number;
  /** The service addresses that clusters have there. */
  readonly serviceAddresses: number;
}

/** Throws PROVIDER_OFFERS_WORKERS, or PROVIDER_LOST. */
export function admitControlPlanes({ name, isLost, offeredClasses: [offered] }: ProviderUse): void {
  if (isLost) {
    throw new DomainError('refused', 'PROVIDER_LOST', `provider ${name} was declared lost`);
  }
  if (offered !== undefined) {
    const message = `provider ${name} runs tenants' workers of the class ${offered}, so it cannot host control planes`;
    throw new DomainError('refused', 'PROVIDER_OFFERS_WORKERS', message);
  }
}

/** Throws PROVIDER_IN_USE. A lost provider may never return to delete its machines, so they do not count. */
export function admitDeletion(provider: ProviderUse): void {
  const { name, aliases, offeredClasses, controlPlanes, machines, serviceAddresses, isLost } = provider;
  const uses = [
    ...aliases.map((alias) => `the alias ${alias}`),
    ...offeredClasses.map((offered) => `the offered class ${offered}`),
    ...(controlPlanes > 0 ? [counted(controlPlanes, 'control plane')] : []),
    ...(machines > 0 && !isLost ? [counted(machines, 'machine')] : []),
    ...(serviceAddresses > 0 ? [counted(serviceAddresses, 'service address', 'service addresses')] : []),
  ];
  if (uses.length > 0) {
    throw new DomainError('refused', 'PROVIDER_IN_USE', `provider ${name} still has ${uses.join(', ')}`);
  }
}

/** What depends on a tenant's own provider. */
export interface TenantProviderUse {
  readonly classes: readonly string[];
  /** Its machines and requests that belong to a cluster. */
  readonly machines: number;
}

/** Throws PROVIDER_IN_USE. */
export function admitTenantDeletion(name: string, { classes, machines }: TenantProviderUse): void {
  const uses = [
    ...classes.map((className) => `the machine class ${className}`),
    ...(machines > 0 ? [`${counted(machines, 'machine')} in clusters`] : []),
  ];
  if (uses.length > 0) {
    throw new DomainError('refused', 'PROVIDER_IN_USE', `provider ${name} still has ${uses.join(', ')}`, {
      help: 'Remove its machines from their clusters, then delete its classes with quorate machine-class delete.',
    });
  }
}
