import { setTimeout as sleep } from 'node:timers/promises';

export type Probe<T> = () => Promise<T | undefined | false> | T | undefined | false;

/** The pause grows with the wait, because frequent probes take CPU time from the work that they wait for. */
const SHARE_OF_WAIT = 0.1;
const MAX_PAUSE_MS = 200;

interface Polling {
  readonly withinMs: number;
  /** The pause between the first probes. */
  readonly everyMs: number;
  /** Whether an error of the probe means "not yet". Otherwise it ends the wait. */
  readonly retriesErrors: boolean;
}

/** Polls until `probe` returns something other than undefined or false. A timeout names the probe's last error. */
export async function poll<T>(
  what: string,
  probe: Probe<T>,
  { withinMs, everyMs, retriesErrors }: Polling,
): Promise<T> {
  // Tests may stop `performance.now`.
  const started = process.uptime();
  let last = '';
  for (;;) {
    try {
      const value = await probe();
      if (value !== undefined && value !== false) {
        return value;
      }
    } catch (error) {
      if (!retriesErrors) {
        throw error;
      }
      last = ` (${error instanceof Error ? error.message : String(error)})`;
    }
    const waitedMs = (process.uptime() - started) * 1000;
    if (waitedMs > withinMs) {
      throw new Error(`not within ${withinMs} ms: ${what}${last}`);
    }
    await sleep(Math.max(everyMs, Math.min(MAX_PAUSE_MS, waitedMs * SHARE_OF_WAIT)));
  }
}
