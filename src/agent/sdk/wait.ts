import { reasonOf, unlessAborted } from '../../platform/plumbing/unless-aborted';

export { reasonOf, unlessAborted };

/** Timers longer than this overflow in Node and fire at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Resolves after the delay, or at once on abort. Check the signal afterwards. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, Math.min(ms, LONGEST_TIMER_MS));
    signal.addEventListener('abort', end);
  });
}

/** Returns a signal that aborts with any of `signals`, or with the error of `late` on timeout. Call `end` when done. */
export function limitTime(
  ms: number,
  signals: readonly AbortSignal[],
  late: () => Error = () => new Error('timed out'),
): { readonly signal: AbortSignal; readonly end: () => void } {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(late()), ms);
  return { signal: AbortSignal.any([...signals, limit.signal]), end: () => clearTimeout(timer) };
}

export function throwIfAborted(signal: AbortSignal): void {
  if (signal.aborted) {
    throw reasonOf(signal);
  }
}

/** A function, so that TypeScript does not narrow the flag across an `await`. */
export function isAborted(signal: AbortSignal): boolean {
  return signal.aborted;
}
