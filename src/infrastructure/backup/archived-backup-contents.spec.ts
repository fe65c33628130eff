import type { BackupRow } from '../../modules/backups/backup.repository';
import type { BackupArchive } from '../../reconcile/backup/backup-archive';
import type { BackupKeys } from '../../reconcile/backup/backup-keys';
import { ArchivedBackupContents } from './archived-backup-contents';

afterEach(() => jest.useRealTimers());

test('a listing that takes too long is given up, and stops reading the backup', async () => {
  jest.useFakeTimers();
  let chunks = 0;
  let isClosed = false;
  async function* read(): AsyncGenerator<Uint8Array> {
    try {
      for (; chunks < 100; chunks += 1) {
        await new Promise((resolve) => setTimeout(resolve, 1000));
        yield Buffer.alloc(1024);
      }
    } finally {
      isClosed = true;
    }
  }
  const keys = {
    load: async () => Buffer.alloc(32),
    heritage: async () => ({ secretboxEncryptionSecret: '' }),
  };
  const contents = new ArchivedBackupContents(
    { read } as unknown as BackupArchive,
    keys as unknown as BackupKeys,
  );

  const listed = contents.accountTokens({ snapshotBytes: 102_400 } as unknown as BackupRow);
  await jest.advanceTimersByTimeAsync(15_000);

  expect(await listed).toBeUndefined();
  expect(isClosed).toBe(true);
});
