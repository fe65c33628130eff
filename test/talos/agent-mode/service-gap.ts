import { setTimeout as sleep } from 'node:timers/promises';
import { MissedTarget } from '../run-stages';

/** A request can meet a pod, a konnectivity agent or a worker that is just leaving, and is then tried again. */
const LONGEST_GAP_MS = 10_000;

/** @param ask returns once the Service has answered. */
export async function longestGapDuring(ask: () => Promise<void>, work: () => Promise<void>): Promise<number> {
  let isOver = false;
  let longestMs = 0;
  const poll = async (): Promise<void> => {
    while (!isOver) {
      const startedAt = Date.now();
      await ask();
      longestMs = Math.max(longestMs, Date.now() - startedAt);
      await sleep(500);
    }
  };
  await Promise.all([poll(), work().finally(() => (isOver = true))]);
  return longestMs;
}

export function assertShortGap(gapMs: number): void {
  if (gapMs > LONGEST_GAP_MS) {
    throw new MissedTarget(`The Service did not answer for ${Math.round(gapMs / 1000)} seconds.`);
  }
}
