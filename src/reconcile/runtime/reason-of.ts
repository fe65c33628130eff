import { DomainError } from '../../domain/shared/errors';

const LIMIT = 300;

/** Formats an error as one line for logs and operators: its code (or class name) and message. */
export function reasonOf(error: unknown): string {
  const text = error instanceof Error ? `${nameOf(error)}: ${error.message}` : String(error);
  // The message may come from a machine. PostgreSQL rejects NUL, and in JSON half a surrogate pair, which the cut can leave.
  return text
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .slice(0, LIMIT)
    .replace(/\p{Cs}/gu, '');
}

const nameOf = (error: Error): string => (error instanceof DomainError ? error.code : error.name);
