import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { DirectoryBackupStore } from '../../infrastructure/backup/directory-backup-store';
import { WrappingKey } from '../../infrastructure/secrets/envelope';
import { newId } from '../../platform/ids';
import { PlatformArchive } from './platform-archive';
import { PlatformBackupWorker } from './platform-backups';
import { headLine } from './platform-records-format';

const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-platform-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const HOUR_MS = 3_600_000;

/** Builds an ID like `newId`, but for the given time. */
const idAt = (time: number): string => {
  const hex = time.toString(16).padStart(12, '0');
  return `${hex.slice(0, 8)}-${hex.slice(8)}${newId().slice(13)}`;
};

const journal = { timeline: 'first', number: 0, previous: 0 };
const records = {
  export: () => Readable.from([Buffer.from(headLine({ at: '', migrations: [], published: '0', journal }))]),
  listAuditRanges: async () => [],
  exportAuditRange: async () => undefined,
  summarize: async () => ({ installedAt: new Date(0), isEmpty: false, timeline: journal.timeline }),
};
const check = { isCurrent: async () => true };

test('a backup dated in the future does not block later backups', async () => {
  const archive = new PlatformArchive(new DirectoryBackupStore(dir), [new WrappingKey(randomBytes(32))]);
  let now = Date.now();
  const worker = new PlatformBackupWorker({
    archive,
    records,
    check,
    now: () => new Date(now),
    newId: () => idAt(now),
  });
  const taken = async (): Promise<number> => {
    await worker.poll();
    return (await archive.list()).length;
  };
  now += 30 * 24 * HOUR_MS;
  expect(await taken()).toBe(1);
  now -= 30 * 24 * HOUR_MS;
  expect(await taken()).toBe(2);
  expect(await taken()).toBe(2);
  now += HOUR_MS;
  expect(await taken()).toBe(3);
});

test('a worker that runs no backup itself reports the age of the one that another worker took', async () => {
  const store = new DirectoryBackupStore(path.join(dir, 'shared'));
  const archive = new PlatformArchive(store, [new WrappingKey(randomBytes(32))]);
  let now = Date.now();
  const parts = { archive, records, check, now: () => new Date(now), newId: () => idAt(now) };
  const observer = new PlatformBackupWorker(parts);
  await new PlatformBackupWorker(parts).poll();
  now += 90_000;
  expect(observer.ageSeconds()).toBe(-1);
  while (observer.ageSeconds() < 0) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  expect(observer.ageSeconds()).toBe(90);
});
