import { WorkerLags } from '../../../domain/shared/worker-lags';
import { CallTimer } from './call-timer';

const TIMEOUT_MS = 5_000;
let nowMs: number;

beforeEach(() => {
  nowMs = 0;
  jest.useFakeTimers({ doNotFake: ['Date', 'performance'] });
  jest.spyOn(Date, 'now').mockImplementation(() => nowMs);
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
});
afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

/** A call that is answered after `answerMs`, in a process whose event loop turns every `turnMs`. */
const call = (answerMs: number, turnMs: number) => async (deadline: number) => {
  await Promise.resolve();
  while (nowMs < Math.min(answerMs, deadline)) {
    nowMs += turnMs;
    jest.advanceTimersByTime(100);
  }
  return nowMs < deadline ? 'answer' : 'timeout';
};

test.each([
  [1_000, 100, false, 'answer', {}],
  [1_000, 1_600, false, 'answer', {}],
  [Infinity, 100, false, 'timeout', { timedOut: true }],
  [Infinity, 240, false, 'timeout', { timedOut: true }],
  [1_000, 100, true, 'answer', { hadLongDeadline: true }],
  [6_000, 100, true, 'answer', { hadLongDeadline: true, answeredLate: true }],
  [Infinity, 1_600, true, 'timeout', { hadLongDeadline: true, timedOut: true }],
])(
  'an answer after %d ms, with turns of %i ms and long deadline %s, gives %s and %j',
  async (answerMs, turnMs, isLong, result, facts) => {
    const timer = new CallTimer(TIMEOUT_MS, isLong);
    expect([await timer.run(call(answerMs, turnMs)), timer.facts]).toEqual([result, facts]);
  },
);

test.each([
  [300, false],
  [1_600, false],
  [60_000, false],
  [5_000, true],
])('a timeout with turns of %i ms and long deadline %s is no evidence', async (turnMs, isLong) => {
  await expect(new CallTimer(TIMEOUT_MS, isLong).run(call(Infinity, turnMs))).rejects.toThrow(WorkerLags);
});

test('a refusal counts although the process lags', async () => {
  const refuse = async (deadline: number): Promise<never> => {
    await call(1, 1_600)(deadline);
    throw new Error('refused');
  };
  await expect(new CallTimer(TIMEOUT_MS).run(refuse)).rejects.toThrow('refused');
});
