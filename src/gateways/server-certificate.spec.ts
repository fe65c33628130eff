import { DAY_MS, HOUR_MS } from '../domain/shared/units';
import { ServerCertificate } from './server-certificate';

afterEach(() => jest.useRealTimers());

test.each([
  ['an hour forward', HOUR_MS, 0],
  ['100 days forward', 100 * DAY_MS, 1],
  ['two hours back', -2 * HOUR_MS, 1],
])(
  'after the clock steps %s (%i ms), a certificate is renewed %i times in a minute',
  async (_, stepMs, times) => {
    jest.useFakeTimers();
    const used: unknown[] = [];
    const certificate = new ServerCertificate({
      caPem: () => Promise.resolve('ca'),
      certificate: () => Promise.resolve({ certificatePem: 'certificate', keyPem: 'key' }),
      onFault: (_what, error) => used.push(error),
    });
    const identity = await certificate.issue();
    certificate.keepRenewed((renewed) => used.push(renewed));
    jest.setSystemTime(Date.now() + stepMs);
    await jest.advanceTimersByTimeAsync(60_000);
    certificate.stop();
    expect(used).toEqual(Array(times).fill(identity));
  },
);
