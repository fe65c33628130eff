/** Repeats a request that a reverse proxy answered in place of a busy or restarting server. */
import { pauseAskedBy } from '../../domain/shared/retry-after';
import type { CliError } from '../cli-error';
import type { Terminal } from '../terminal/terminal';
import { ApiError, BusyProxyError, isTransient } from './read-problem';

export type Clock = Pick<Terminal, 'now' | 'pause'>;

const PAUSES_MS = [500, 1_000, 2_000, 4_000, 8_000];
const RETRY_FOR_MS = 30_000;

export interface RetryTerms {
  /** The server carries out a `keyed-write` only once. Any other `write` is not repeated. */
  readonly kind: 'read' | 'keyed-write' | 'write';
  /** No attempt starts later than this after the first failure. */
  readonly forMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Also repeats a request that the rate limit has refused. */
  readonly isPatient?: boolean;
}

export async function retryWhileBusy<T>(
  clock: Clock,
  { kind, forMs = RETRY_FOR_MS, signal, isPatient }: RetryTerms,
  send: () => Promise<T>,
): Promise<T> {
  const pauses = kind === 'write' ? [] : [...PAUSES_MS];
  let deadline: number | undefined;
  let mayHaveWritten = false;
  for (;;) {
    try {
      return await send();
    } catch (error) {
      if (!isBusy(error, isPatient)) {
        // The proxy or the server itself can fail a later attempt while it restarts.
        throw mayHaveWritten && isTransient(error) ? withUnknownOutcome(error) : error;
      }
      mayHaveWritten ||= kind !== 'read' && (error.status === 502 || error.status === 504);
      deadline ??= clock.now() + forMs;
      const pauseMs = Math.max(pauses.shift() ?? Infinity, askedPauseMs(error, clock));
      if (clock.now() + pauseMs > deadline) {
        throw mayHaveWritten ? withUnknownOutcome(error) : error;
      }
      await clock.pause(pauseMs, signal);
    }
  }
}

/** The server can still be working on an attempt for which the proxy has stopped waiting. */
const isBusy = (error: unknown, isPatient = false): error is ApiError =>
  error instanceof BusyProxyError ||
  (isPatient && error instanceof ApiError && error.problem.code === 'RATE_LIMITED') ||
  (error instanceof ApiError && error.problem.code === 'IDEMPOTENCY_IN_PROGRESS');

const askedPauseMs = (error: ApiError, clock: Clock): number =>
  (error instanceof BusyProxyError
    ? pauseAskedBy(error.retryAfter, new Date(clock.now()))
    : error.problem.retryAfterMs) ?? 0;

/** A request that is still in progress is no conflict, so it gets the exit code of an unavailable server. */
const withUnknownOutcome = (error: CliError): ApiError =>
  new ApiError(isTransient(error) && error instanceof ApiError ? error.status : 504, {
    title: 'the server is unavailable, and the outcome of the request is unknown',
    detail: (error instanceof ApiError ? error.problem.detail : undefined) ?? error.message,
    help: 'a change may have taken effect; check its result before you try again',
  });
