/** Gives calls to a machine their deadlines, and tells a timeout of the machine from one that this process caused. */
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { WorkerLags } from '../../../domain/shared/worker-lags';

/** A long deadline leaves the ordinary time even to a process that runs for a tenth of a second in every 1.6. */
const LONG_FACTOR = 7;
const BEAT_MS = 100;
/** A call on a new connection takes up to ten turns of the event loop. Turns of this length still fit into its time. */
const LONGEST_TURN_MS = 200;
/** A timeout counts if the process was responsive for this share of the ordinary time. */
const RESPONSIVE_SHARE = 0.8;
/** A timer may fire just before its time by the wall clock. */
const EARLY_MS = 20;

export class CallTimer {
  private timedOut = false;
  private answeredLate = false;

  constructor(
    private readonly timeoutMs: number,
    private readonly hasLongDeadline = false,
  ) {}

  /**
   * Runs calls that share one deadline, in Unix milliseconds. `share` is their part of the timeout.
   * @throws WorkerLags if the deadline passed while this process lagged, whatever the calls gave.
   */
  async run<T>(calls: (deadline: number) => Promise<T>, share = 1): Promise<T> {
    const ordinaryMs = this.timeoutMs * (this.hasLongDeadline ? Math.min(share, 1) : share);
    const startedAt = Date.now();
    const deadline = startedAt + ordinaryMs * (this.hasLongDeadline ? LONG_FACTOR : 1);
    const stop = measureResponsiveTime();
    const result = calls(deadline);
    await result.catch(() => undefined);
    const responsiveMs = stop();
    if (Date.now() < deadline - EARLY_MS) {
      this.answeredLate ||= Date.now() - startedAt > ordinaryMs;
    } else if (responsiveMs < ordinaryMs * RESPONSIVE_SHARE) {
      throw new WorkerLags();
    } else {
      this.timedOut = true;
    }
    return result;
  }

  get facts(): Pick<MachineFacts, 'timedOut' | 'answeredLate' | 'hadLongDeadline'> {
    return {
      ...(this.timedOut && { timedOut: true }),
      ...(this.answeredLate && { answeredLate: true }),
      ...(this.hasLongDeadline && { hadLongDeadline: true }),
    };
  }
}

/** Returns the function that ends the measurement, and gives the milliseconds without the process's stalls. */
function measureResponsiveTime(): () => number {
  let at = performance.now();
  let responsiveMs = 0;
  const beat = (): void => {
    const now = performance.now();
    responsiveMs += Math.min(now - at, LONGEST_TURN_MS);
    at = now;
  };
  const timer = setInterval(beat, BEAT_MS).unref();
  return () => {
    clearInterval(timer);
    beat();
    return responsiveMs;
  };
}
