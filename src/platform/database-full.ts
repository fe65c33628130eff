/** Recognizes a full database disk. Any statement can meet it, so the transports translate it, not the repositories. */
import { DomainError } from '../domain/shared/errors';

/** PostgreSQL's SQLSTATE disk_full. */
const DISK_FULL = '53100';

interface DatabaseError {
  readonly code?: unknown;
  /** Prisma keeps the driver's error here. */
  readonly meta?: { readonly driverAdapterError?: DatabaseError };
  readonly cause?: { readonly originalCode?: unknown };
}

export function isDatabaseFull(error: unknown): boolean {
  const { code, meta, cause } = (error ?? {}) as DatabaseError;
  return [code, cause?.originalCode, meta?.driverAdapterError?.cause?.originalCode].includes(DISK_FULL);
}

/** Returns any other error unchanged. */
export const nameFullDatabase = (error: unknown): unknown =>
  isDatabaseFull(error)
    ? new DomainError('unavailable', 'DATABASE_FULL', "the disk of Quorate's database is full", {
        cause: error,
      })
    : error;
