import { DomainError } from '../../domain/shared/errors';

const LIMIT = 300;

/** Formats an error as one line for logs and operators: its code (or class name) and message. */
export function reasonOf(error: unknown): string {
  const text = error instanceof Error ? `${nameOf(error)}: ${error.message}` : String(error);
  // PostgreSQL rejects NUL in text columns, and the message may come from a machine.
  return text.replace(/[\s\p{Cc}]+/gu, ' ').slice(0, LIMIT);
}

const nameOf = (error: Error): string => (error instanceof DomainError ? error.code : error.name);
