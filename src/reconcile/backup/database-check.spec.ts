import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import type { DatabaseLoss } from '../../domain/backups/database-loss';
import { DirectoryBackupStore } from '../../infrastructure/backup/directory-backup-store';
import { WrappingKey } from '../../infrastructure/secrets/envelope';
import type { JournalChecks } from '../ports/journal-checks';
import { DatabaseCheck } from './database-check';
import { JournalArchive } from './journal-archive';
import { PlatformArchive } from './platform-archive';
import { endLine, headLine } from './platform-records-format';

const timeline = '00000000-0000-4000-8000-000000000001';
const dir = mkdtempSync(path.join(tmpdir(), 'database-check-'));
const archive = new PlatformArchive(new DirectoryBackupStore(dir), [new WrappingKey(randomBytes(32))]);

beforeAll(async () => {
  const journal = { timeline, number: 3, previous: 2 };
  const head = headLine({ at: '2026-01-01T10:00:00Z', migrations: [], published: '0', journal }, 'journal');
  const lines = Readable.from([Buffer.from(head + endLine(0))]);
  await new JournalArchive(archive).append({ ...journal, head, lines }, new AbortController().signal);
});
afterAll(() => rmSync(dir, { recursive: true }));

/** Each copy of the database has passed its own last check. */
function aDatabase() {
  const copy = { incarnation: 'replica', number: 3, passes: 0, loss: undefined as DatabaseLoss | undefined };
  const database: JournalChecks = {
    standing: async () => ({ ...copy, awaitsCheck: false, failingSince: undefined }),
    position: async () => ({ timeline, number: copy.number, installation: undefined }),
    hasChanges: async () => false,
    pass: async () => void (copy.passes += 1),
    postpone: async () => undefined,
    revoke: async () => undefined,
    close: async () => undefined,
    hold: async ({ loss }) => Boolean((copy.loss = loss)),
  };
  const log = { warn() {}, error() {} };
  return { copy, check: new DatabaseCheck({ database, archive, now: () => new Date(), log }) };
}

test('a former primary that returns without a lost connection is compared, and its loss is found', async () => {
  const { copy, check } = aDatabase();
  expect((await check.standing()).loss).toBeUndefined();
  Object.assign(copy, { incarnation: 'former primary', number: 1 });
  expect(await check.standing()).toMatchObject({ awaitsCheck: false, loss: { timeline } });
});

test('a database that stays the same is compared once', async () => {
  const { copy, check } = aDatabase();
  await check.standing();
  await check.standing();
  expect(copy.passes).toBe(1);
});
