import { setTimeout as sleep } from 'node:timers/promises';

/** Only ends what hangs. */
const WAIT_MS = Number(process.env['NETWORK_TEST_WAIT_SECONDS'] ?? 300) * 1000;
let timedOut = false;

export const hasTimedOut = (): boolean => timedOut;

/** Retries a check. After one timeout, later steps fail at their first attempt. */
export async function eventually(check: () => Promise<unknown>): Promise<void> {
  const deadline = Date.now() + WAIT_MS;
  while (!timedOut) {
    if (
      await check().then(
        () => true,
        () => false,
      )
    ) {
      return;
    }
    await sleep(1_000);
    timedOut = Date.now() > deadline;
  }
  await check();
}
