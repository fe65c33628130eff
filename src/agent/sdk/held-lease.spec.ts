import type { AgentSession } from './agent-session';
import { HeldLease } from './held-lease';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test('a lease whose renewal gets no answer is lost when its duration has passed since the claim was sent', async () => {
  const session: Pick<AgentSession, 'call'> = { call: () => new Promise(() => undefined) };
  const granted = { fencingToken: 1n, expiresAt: undefined, durationSeconds: 60 };
  const askedAtMs = performance.now();
  await jest.advanceTimersByTimeAsync(5_000);
  const { signal } = new HeldLease(session as AgentSession, 'a', granted, askedAtMs);
  await jest.advanceTimersByTimeAsync(54_999);
  expect(signal.aborted).toBe(false);
  await jest.advanceTimersByTimeAsync(1);
  expect(signal.aborted).toBe(true);
});
