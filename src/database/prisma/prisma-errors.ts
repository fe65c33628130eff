/** Interprets Prisma errors. With a driver adapter, a constraint violation is identified only by the constraint's name. */

import { DomainError } from '../../domain/shared/errors';

/** Name of the violated unique constraint, for instance `tenants_name_key`. */
export function violatedConstraint(error: unknown): string | undefined {
  if (codeOf(error) !== 'P2002') {
    return undefined;
  }
  return causeOf(error)?.constraint?.index ?? '';
}

/** Converts a transient database error to an `unavailable` error, and returns others unchanged. */
export const refusalOf = (error: unknown): unknown =>
  isTransient(error)
    ? new DomainError('unavailable', 'UNAVAILABLE', 'the database is busy or unavailable', {
        retryAfterMs: 1_000,
        cause: error,
      })
    : error;

function isTransient(error: unknown): boolean {
  const { kind, originalCode = '' } = causeOf(error) ?? {};
  return (
    TRANSIENT.includes(String(codeOf(error))) ||
    kind === 'DatabaseNotReachable' ||
    [originalCode, String(codeOf(error))].some((code) => TRANSIENT_STATES.test(code)) ||
    // The pg driver reports a connection that closed during a statement, and a busy pool, by these messages only.
    (error instanceof Error &&
      /^(Connection terminated|timeout exceeded when trying to connect)/.test(error.message))
  );
}

/** Retryable Prisma errors: pool timeout, transaction error, write conflict, too many connections, server unreachable. */
const PRISMA_CODES = ['P2024', 'P2028', 'P2034', 'P2037', 'P1001'];
/** A read without Prisma gets the socket's error. */
const TRANSIENT = [
  ...PRISMA_CODES,
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
];
/** Retryable SQLSTATEs: lost connection, serialization failure, deadlock, too many connections, server restart. */
const TRANSIENT_STATES = /^(08...|40001|40P01|53300|57P0[123])$/;

interface DriverCause {
  readonly kind?: string;
  /** PostgreSQL's SQLSTATE error code. For raw queries, Prisma reports it only in this field. */
  readonly originalCode?: string;
  readonly constraint?: { readonly index?: string };
}

const causeOf = (error: unknown): DriverCause | undefined =>
  (error as { meta?: { driverAdapterError?: { cause?: DriverCause } } } | undefined)?.meta?.driverAdapterError
    ?.cause;

function codeOf(error: unknown): unknown {
  return typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
}
