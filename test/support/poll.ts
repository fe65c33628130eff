import { setTimeout as sleep } from 'node:timers/promises';

export type Probe<T> = () => Promise<T | undefined | false> | T | undefined | false;

interface Polling {
  readonly withinMs: number;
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
  const end = process.uptime() + withinMs / 1000;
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
    if (process.uptime() > end) {
      throw new Error(`not within ${withinMs} ms: ${what}${last}`);
    }
    await sleep(everyMs);
  }
}
