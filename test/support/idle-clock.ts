/** A clock for tests whose result must not depend on the host's load. */
import { webcrypto } from 'node:crypto';
import { performance as realPerformance } from 'node:perf_hooks';
import realTimers from 'node:timers';
import timerPromises from 'node:timers/promises';

const STEP_MS = 10;
const CRYPTO_JOBS = ['generateKey', 'sign', 'verify', 'digest'] as const;
/** Requests for files, names and connections, which Node serves outside the event loop. */
const REQUESTS = /^(FSReq|CloseReq|FileHandleCloseReq|GetAddrInfo|ConnectWrap)/;

const sleep = <T>(
  ms?: number,
  value?: T,
  { signal }: { signal?: AbortSignal | undefined } = {},
): Promise<T> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = (): void => reject(signal?.reason as Error);
    signal?.addEventListener('abort', abort);
    setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value as T);
    }, ms);
  });

function abortAfter(ms: number): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException('The operation timed out', 'TimeoutError')), ms);
  return controller.signal;
}

/**
 * Fakes the time, and advances it only while this process has nothing to do. Work then takes no time on any host, and a
 * wait takes about a tenth of its length. It suits clients and servers that share this process. It does not see the work
 * of other processes or of zlib, and TLS still checks certificates against the real date.
 *
 * Returns the function that restores the real clock.
 */
function startIdleClock(): () => void {
  let jobs = 0;
  const { subtle } = webcrypto;
  const spies = [
    jest.spyOn(timerPromises, 'setTimeout').mockImplementation(sleep),
    jest.spyOn(AbortSignal, 'timeout').mockImplementation(abortAfter),
    ...CRYPTO_JOBS.map((name) => {
      const start = subtle[name].bind(subtle) as (...args: unknown[]) => Promise<never>;
      return jest.spyOn(subtle, name).mockImplementation((...args: unknown[]) => {
        jobs += 1;
        return start(...args).finally(() => (jobs -= 1));
      });
    }),
  ];
  const isWorking = (): boolean =>
    jobs > 0 || process.getActiveResourcesInfo().some((one) => REQUESTS.test(one));
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'clearImmediate', 'queueMicrotask'] });
  // Jest refuses `advanceTimersByTime` between tests, and once one of several concurrent tests has ended.
  const { clock } = setTimeout as typeof setTimeout & { clock: { tick(ms: number): void } };
  let idleBefore = Infinity;
  const ticks = realTimers.setInterval(() => {
    const { idleTime } = realPerformance.nodeTiming;
    if (idleTime > idleBefore && !isWorking()) {
      clock.tick(STEP_MS);
    }
    idleBefore = isWorking() ? Infinity : idleTime;
  }, 1);
  return () => {
    realTimers.clearInterval(ticks);
    // A cache that outlives the test forgets the time of its last use with a short timer.
    clock.tick(STEP_MS);
    jest.useRealTimers();
    spies.forEach((spy) => spy.mockRestore());
  };
}

/** Runs the enclosing file or `describe` block on the idle clock. */
export function useIdleClock(): void {
  let stop: () => void;
  beforeAll(() => {
    stop = startIdleClock();
  });
  afterAll(() => stop());
}
