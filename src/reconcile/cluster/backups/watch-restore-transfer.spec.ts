import { clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { DomainError } from '../../../domain/shared/errors';
import { MINUTE_MS } from '../../../domain/shared/units';
import type { Transfer } from '../../backup/transfer';
import type { Lease } from '../../runtime/lease';
import type { ClusterStateRepository } from '../cluster-state.repository';
import { watchRestoreTransfer } from './watch-restore-transfer';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Uploads that many bytes in each minute of an hour. */
async function outcomeOf(
  bytesPerMinute: number,
  recordRestoreTransfer: ClusterStateRepository['recordRestoreTransfer'],
): Promise<unknown> {
  const upload = async (transfer: Transfer): Promise<string> => {
    const seen = transfer.begin('upload');
    for (let minute = 0; minute < 60; minute += 1) {
      seen.bytes += bytesPerMinute;
      await new Promise((resolve) => setTimeout(resolve, MINUTE_MS));
    }
    return 'uploaded';
  };
  const tools = stepTools({ store: { recordRestoreTransfer } });
  const outcome = watchRestoreTransfer(tools, {} as Lease, clusterRows().cluster, upload).catch(
    (error: unknown) => (error as DomainError).code,
  );
  await jest.advanceTimersByTimeAsync(61 * MINUTE_MS);
  return outcome;
}

test('an upload of an hour succeeds, shows its bytes, and then removes its report', async () => {
  const reports: unknown[] = [];
  const outcome = await outcomeOf(2 ** 20, async (_lease, _cluster, progress) => void reports.push(progress));
  expect([outcome, reports[0], reports.at(-1)]).toMatchObject([
    'uploaded',
    { phase: 'upload', bytes: 2 ** 20 },
    null,
  ]);
});

test('an upload that hangs ends', async () => {
  expect(await outcomeOf(0, async () => undefined)).toBe('TRANSFER_STALLED');
});

test.each([
  [new DomainError('stale', 'SPEC_CHANGED', 'the restore was cancelled'), 'SPEC_CHANGED'],
  [new Error('the database is down'), 'uploaded'],
])('an upload whose report fails with "%s" ends with %s', async (error, outcome) => {
  expect(await outcomeOf(2 ** 20, () => Promise.reject(error))).toBe(outcome);
});
