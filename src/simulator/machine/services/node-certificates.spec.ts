import { keepCertificateValid } from './node-certificates';

const HOUR_MS = 3_600_000;

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

test.each([
  ['a weekend of sleep', 60, 1],
  ['a clock that is set back by two days', -48, 1],
  ['an hour of sleep', 1, 0],
])('within a minute after %s (%d hours), the certificate is renewed %d times', (_, hours, times) => {
  let renewals = 0;
  const timer = keepCertificateValid(() => (renewals += 1));
  jest.setSystemTime(Date.now() + hours * HOUR_MS);
  jest.advanceTimersByTime(60_000);
  clearInterval(timer);
  expect(renewals).toBe(times);
});
