export interface ProblemCode {
  readonly status: number;
  readonly title: string;
  /** The same request may succeed if it is retried later. */
  readonly retryable?: boolean;
  readonly help: string;
}

export const gone = 'Check the name, and that the token belongs to this tenant.';
