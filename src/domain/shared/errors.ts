/** Domain errors. Each transport (HTTP, gRPC, reconcile loop, CLI) maps `kind`; users see `code`. */

export const ERROR_KINDS = [
  'invalid',
  'unauthenticated',
  'forbidden',
  'not-found',
  'already-exists',
  'stale',
  'refused',
  'limited',
  'unavailable',
] as const;
export type ErrorKind = (typeof ERROR_KINDS)[number];

/** One error in user input: location, reason and fix. */
export interface Violation {
  /** The file name as the caller gave it; absent for request bodies. */
  readonly file?: string;
  /** Line and column count from 1. */
  readonly line?: number;
  readonly column?: number;
  /** The field path, such as `ControlPlane.managed.size`, or a JSON pointer for request bodies. */
  readonly path: string;
  /** The request's field that set `path`, if the server wrote the template. */
  readonly field?: string;
  /** A stable UPPER_SNAKE error code. */
  readonly code: string;
  readonly reason: string;
  readonly remedy: string;
  /** The name of the missing file, machine class or machine. */
  readonly missing?: string;
}

/** An error with a stable code. Its text must not contain secrets or names hidden from the caller. */
export class DomainError extends Error {
  constructor(
    readonly kind: ErrorKind,
    /** An UPPER_SNAKE code from docs/reference/problems.md. */
    readonly code: string,
    message: string,
    readonly options: {
      readonly violations?: readonly Violation[];
      /** The suggested fix, as a sentence or a command. */
      readonly help?: string;
      readonly retryAfterMs?: number;
      readonly cause?: unknown;
    } = {},
  ) {
    super(message, { cause: options.cause });
    this.name = 'DomainError';
  }

  get violations(): readonly Violation[] {
    return this.options.violations ?? [];
  }
}

/** What a check has found. A violation refuses the request, and a warning does not. */
export interface CheckVerdict {
  readonly violations: readonly Violation[];
  readonly warnings: readonly Violation[];
}
