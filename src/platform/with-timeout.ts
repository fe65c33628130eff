/**
 * Returns a signal that aborts with any of `signals`, or after `ms` as `AbortSignal.timeout` does. Node collects such a
 * timeout while only `AbortSignal.any` refers to it, and it then never fires. Here the timer holds it.
 */
export function withTimeout(ms: number, signals: readonly AbortSignal[]): AbortSignal {
  const limit = new AbortController();
  const late = (): void =>
    limit.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  setTimeout(late, ms).unref();
  return AbortSignal.any([...signals, limit.signal]);
}
