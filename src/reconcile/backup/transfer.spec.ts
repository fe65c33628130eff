import { MINUTE_MS } from '../../domain/shared/units';
import { Transfer } from './transfer';

const MIB = 2 ** 20;

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test.each([
  { bytesPerMinute: MIB, endsWith: undefined },
  { bytesPerMinute: 1024, endsWith: 'TRANSFER_STALLED' },
  { bytesPerMinute: 0, endsWith: 'TRANSFER_STALLED' },
])('two hours of $bytesPerMinute bytes a minute end with $endsWith', ({ bytesPerMinute, endsWith }) => {
  const transfer = new Transfer();
  const stop = transfer.watch(() => undefined);
  for (let minute = 0; minute < 120; minute += 1) {
    transfer.begin('read').bytes += bytesPerMinute;
    jest.advanceTimersByTime(MINUTE_MS);
  }
  stop();
  expect((transfer.signal.reason as { code: string } | undefined)?.code).toBe(endsWith);
});

test('a transfer reports the bytes of its phase, and nothing once it has stalled', () => {
  const transfer = new Transfer();
  const reports: unknown[] = [];
  const stop = transfer.watch((progress) => reports.push(progress), MINUTE_MS);
  transfer.begin('snapshot').bytes = 100;
  transfer.begin('verify').bytes = 7;
  jest.advanceTimersByTime(60 * MINUTE_MS);
  stop();
  expect(reports).toEqual(Array.from({ length: 4 }, () => ({ phase: 'verify', bytes: 7 })));
});

test('a snapshot without an end is refused', async () => {
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (let part = 0; part < 100; part += 1) {
      yield await Promise.resolve({ length: 2 ** 30 } as Uint8Array);
    }
  }
  const read = async (): Promise<void> => {
    for await (const _ of new Transfer().count('snapshot', endless())) {
      // Only the count matters.
    }
  };
  await expect(read()).rejects.toMatchObject({ code: 'SNAPSHOT_TOO_LARGE' });
});
