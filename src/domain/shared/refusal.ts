/** Why a request is refused. The same value rejects the request, and explains an action that is unavailable. */

export interface Refusal {
  readonly code: string;
  readonly reason: string;
  readonly retryAfterMs?: number;
}
