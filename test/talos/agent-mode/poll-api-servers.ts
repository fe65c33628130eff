/** Asks each control-plane machine's API server directly whether it is ready. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isKubernetesReady } from '../../../src/infrastructure/kubernetes/kubernetes-readiness';
import { apiServerOf, type ReachableMachine } from './direct-access';
import type { Poll } from './upgrade-rules';

const POLL_MS = 1_000;
export const READYZ_TIMEOUT_MS = 3_000;

async function poll(machines: readonly ReachableMachine[]): Promise<Poll> {
  const at = Date.now();
  const ready = await Promise.all(
    machines.map(async (one) => isKubernetesReady(await apiServerOf(one), Date.now() + READYZ_TIMEOUT_MS)),
  );
  return { at, down: machines.filter((_, index) => !ready[index]).map(({ ref }) => ref) };
}

export async function assertApiServersReady(machines: readonly ReachableMachine[]): Promise<void> {
  const { down } = await poll(machines);
  assert.equal(down.length, 0, `The API server is not ready on ${down.join(', ')}.`);
}

/** Polls every second until `work` ends. */
export async function pollDuring(
  machines: readonly ReachableMachine[],
  work: () => Promise<void>,
): Promise<Poll[]> {
  const polls: Poll[] = [];
  const ended = new AbortController();
  const polling = (async (): Promise<void> => {
    while (!ended.signal.aborted) {
      polls.push(await poll(machines));
      await sleep(POLL_MS);
    }
  })();
  await Promise.all([work().finally(() => ended.abort()), polling]);
  return polls;
}
