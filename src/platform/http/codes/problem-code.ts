export interface ProblemCode {
  readonly status: number;
  readonly title: string;
  /** The same request may succeed later without any change to it. */
  readonly retryable?: boolean;
  /** The suggested fix. */
  readonly help: string;
}

/** Help text for not-found errors. */
export const gone = 'Check the name, and that the token belongs to this tenant.';
