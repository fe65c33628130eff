import { DomainError } from '../../domain/shared/errors';
import type { ProviderRow } from './tenant-provider.repository';

export function existingProvider(provider: ProviderRow | undefined, name: string): ProviderRow {
  if (provider === undefined) {
    throw new DomainError('not-found', 'PROVIDER_NOT_FOUND', `there is no provider ${name}`);
  }
  return provider;
}
