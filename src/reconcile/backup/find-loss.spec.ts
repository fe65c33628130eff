import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { DirectoryBackupStore } from '../../infrastructure/backup/directory-backup-store';
import { WrappingKey } from '../../infrastructure/secrets/envelope';
import { findLoss } from './find-loss';
import { JournalArchive } from './journal-archive';
import { PlatformArchive } from './platform-archive';
import { endLine, headLine } from './platform-records-format';

const timeline = '00000000-0000-4000-8000-000000000001';
const dir = mkdtempSync(path.join(tmpdir(), 'find-loss-'));
const archive = new PlatformArchive(new DirectoryBackupStore(dir), [new WrappingKey(randomBytes(32))]);
const positionAt = (number: number) => ({ timeline, number, installation: undefined });

beforeAll(async () => {
  const journal = { timeline, number: 3, previous: 2 };
  const head = headLine({ at: '2026-01-01T10:00:00Z', migrations: [], published: '0', journal }, 'journal');
  const lines = Readable.from([Buffer.from(head + endLine(0))]);
  await new JournalArchive(archive).append({ ...journal, head, lines }, new AbortController().signal);
});
afterAll(() => rmSync(dir, { recursive: true }));

test.each([
  ['a worker of 0.6.0 has written two records during the comparison', 3, undefined],
  ['the database lacks two records of 0.6.0', 1, timeline],
])('if %s, it is at record %d and the lost timeline is %s', async (_, number, lost) => {
  const database = { position: async () => positionAt(number), hasChanges: async () => false };
  const { loss } = await findLoss({ database, archive, now: () => new Date() }, positionAt(1));
  expect(loss?.timeline).toBe(lost);
});
