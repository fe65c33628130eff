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
  /** The control planes that have machines there, get their next ones there, or are moving there. */
  readonly controlPlanes: number;
  /** All its machines and open requests, also those that no cluster has. */
  readonly machines: number;
}

/** Throws PROVIDER_OFFERS_WORKERS. */
export function admitControlPlanes({ name, offeredClasses: [offered] }: ProviderUse): void {
  if (offered !== undefined) {
    const message = `provider ${name} runs tenants' workers of the class ${offered}, so it cannot host control planes`;
    throw new DomainError('refused', 'PROVIDER_OFFERS_WORKERS', message);
  }
}

/** Throws PROVIDER_IN_USE. */
export function admitDeletion({ name, aliases, offeredClasses, controlPlanes, machines }: ProviderUse): void {
  const uses = [
    ...aliases.map((alias) => `the alias ${alias}`),
    ...offeredClasses.map((offered) => `the offered class ${offered}`),
    ...(controlPlanes > 0 ? [counted(controlPlanes, 'control plane')] : []),
    ...(machines > 0 ? [counted(machines, 'machine')] : []),
  ];
  if (uses.length > 0) {
    throw new DomainError('refused', 'PROVIDER_IN_USE', `provider ${name} still has ${uses.join(', ')}`);
  }
}

/** Throws PROVIDER_IN_USE, or PROVIDER_OFFERS_WORKERS. An alias would keep sending clusters to the source. */
export function admitDrain(source: ProviderUse, target: ProviderUse): void {
  const [alias] = source.aliases;
  if (source.id === target.id) {
    throw new DomainError(
      'refused',
      'PROVIDER_IN_USE',
      `provider ${source.name} cannot be drained to itself`,
    );
  }
  if (alias !== undefined) {
    throw new DomainError(
      'refused',
      'PROVIDER_IN_USE',
      `the alias ${alias} still names provider ${source.name}`,
      {
        help: `Point it elsewhere first: quorate provider alias ${alias} ${target.name}.`,
      },
    );
  }
  admitControlPlanes(target);
}
