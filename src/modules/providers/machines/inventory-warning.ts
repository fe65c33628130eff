import { DomainError } from '../../../domain/shared/errors';

/** Turns the validation error of one machine into a warning. Rethrows any other error. */
export function warningOf(error: unknown): string {
  if (!(error instanceof DomainError)) {
    throw error;
  }
  const fields = error.violations.map(({ path, reason, remedy }) => `${path}: ${reason} ${remedy}`);
  return `${error.code}: ${fields.join(' ') || error.message}`;
}
