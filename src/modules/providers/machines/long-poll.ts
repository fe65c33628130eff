import type { ProviderWorkSignal, WorkKind } from './provider-work-signal';

/** Fallback poll: an expired lease or back-off sends no signal. */
const RECHECK_MS = 3_000;
const TIMER_MARGIN_MS = 5;

/** Resolves as soon as `find` has results, or empty after `waitMs` or when the caller disconnects. */
export async function longPoll<T>(
  signal: ProviderWorkSignal,
  { providerId, kind }: { providerId: string; kind: WorkKind },
  waitMs: number,
  gone: AbortSignal,
  find: () => Promise<readonly T[]>,
): Promise<readonly T[]> {
  const end = performance.now() + waitMs;
  // Subscribe before the first query, so that nothing is missed in between.
  const bell = new Bell();
  const unsubscribe = signal.subscribe(providerId, () => bell.ring());
  try {
    while (!gone.aborted) {
      const found = (await signal.mayHaveWork(providerId, kind)) ? await find() : [];
      const left = end - performance.now();
      if (found.length > 0 || left <= 0) {
        return found;
      }
      // All polls recheck at the same instant, so that they share one query. The margin allows for early timers.
      const recheckMs = RECHECK_MS - (Date.now() % RECHECK_MS) + TIMER_MARGIN_MS;
      await bell.wait(Math.min(left, recheckMs), gone);
    }
    return [];
  } finally {
    unsubscribe();
  }
}

/** A wake-up signal that is remembered if no caller is waiting. */
class Bell {
  private rung = false;
  private wake: () => void = () => undefined;

  ring(): void {
    this.rung = true;
    this.wake();
  }

  async wait(ms: number, gone: AbortSignal): Promise<void> {
    if (!this.rung && !gone.aborted) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, ms);
        this.wake = () => {
          clearTimeout(timer);
          resolve();
        };
        gone.addEventListener('abort', this.wake, { once: true });
      });
      gone.removeEventListener('abort', this.wake);
    }
    this.rung = false;
  }
}
