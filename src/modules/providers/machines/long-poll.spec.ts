import { longPoll } from './long-poll';
import type { ProviderWorkSignal } from './provider-work-signal';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test('a signal ends a waiting poll with the new work, before any timer fires', async () => {
  const work: string[] = [];
  let wake = (): void => undefined;
  const signal: ProviderWorkSignal = {
    subscribe: (_providerId, listener) => {
      wake = listener;
      return () => undefined;
    },
    mayHaveWork: async () => work.length > 0,
  };
  const ended = jest.fn();
  const wanted = { providerId: 'p', kind: 'requests' } as const;
  void longPoll(signal, wanted, 20_000, new AbortController().signal, async () => work).then(ended);
  await jest.advanceTimersByTimeAsync(0);
  expect(ended).not.toHaveBeenCalled();

  work.push('a');
  wake();
  await jest.advanceTimersByTimeAsync(0);
  expect(ended).toHaveBeenCalledWith(['a']);
});
