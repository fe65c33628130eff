/** Streams and connections stay open for hours, so their callers are authenticated again. */
import { DomainError } from '../../domain/shared/errors';

export const CONFIRM_MS = 2_000;

/** Whether a failed check means that the caller has lost access. A database outage revokes nothing. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof DomainError && error.kind !== 'unavailable';
