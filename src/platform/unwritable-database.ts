/**
 * Recognizes a database that refuses writes, because its disk is full or it is read-only. Any statement can meet that, so
 * the transports translate it, not the repositories.
 */
import { DomainError } from '../domain/shared/errors';

/** PostgreSQL's SQLSTATEs disk_full and read_only_sql_transaction. A hot standby reports the second too. */
const DISK_FULL = '53100';
const READ_ONLY = '25006';

interface DatabaseError {
  readonly code?: unknown;
  /** Prisma keeps the driver's error here. */
  readonly meta?: { readonly driverAdapterError?: DatabaseError };
  readonly cause?: { readonly originalCode?: unknown };
}

function hasState(error: unknown, state: string): boolean {
  const { code, meta, cause } = (error ?? {}) as DatabaseError;
  return [code, cause?.originalCode, meta?.driverAdapterError?.cause?.originalCode].includes(state);
}

export const isDatabaseFull = (error: unknown): boolean => hasState(error, DISK_FULL);
export const isDatabaseReadOnly = (error: unknown): boolean => hasState(error, READ_ONLY);

/** Returns any other error unchanged. */
export function nameUnwritableDatabase(error: unknown): unknown {
  const options = { cause: error };
  if (isDatabaseFull(error)) {
    return new DomainError('unavailable', 'DATABASE_FULL', "the disk of Quorate's database is full", options);
  }
  return isDatabaseReadOnly(error)
    ? new DomainError('unavailable', 'DATABASE_READ_ONLY', "Quorate's database is read-only", options)
    : error;
}

/** The rejection handler of a write that a read can do without. It throws any other error again. */
export function skipIfUnwritable(error: unknown): void {
  if (!isDatabaseFull(error) && !isDatabaseReadOnly(error)) {
    throw error;
  }
}
