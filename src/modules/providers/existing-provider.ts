import { DomainError } from '../../domain/shared/errors';

export function existingProvider<T>(provider: T | undefined, name: string): T {
  if (provider === undefined) {
    throw new DomainError('not-found', 'PROVIDER_NOT_FOUND', `there is no provider ${name}`);
  }
  return provider;
}
