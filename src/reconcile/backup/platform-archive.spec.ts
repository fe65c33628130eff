import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expectSince } from '../../../test/support/expect-since';
import { DomainError } from '../../domain/shared/errors';
import { DirectoryBackupStore } from '../../infrastructure/backup/directory-backup-store';
import { WrappingKey } from '../../infrastructure/secrets/envelope';
import { newId } from '../../platform/ids';
import { PlatformArchive } from './platform-archive';

const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-platform-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const store = new DirectoryBackupStore(dir);
const old = new WrappingKey(randomBytes(32));
const current = new WrappingKey(randomBytes(32));
const records = [Buffer.from('tenants {}\n'), randomBytes(300_000)];
const calm = new AbortController().signal;
async function* stream(): AsyncGenerator<Uint8Array> {
  yield* records;
}
const read = async (archive: PlatformArchive, id: string): Promise<Buffer | string> => {
  const parts: Uint8Array[] = [];
  try {
    for await (const part of archive.read(id)) {
      parts.push(part);
    }
    return Buffer.concat(parts);
  } catch (error) {
    return error instanceof DomainError ? error.code : String(error);
  }
};

test('an archive is readable after a key rotation only while its key is configured', async () => {
  const before = Date.now();
  const id = newId();
  await new PlatformArchive(store, [old]).write(id, stream(), calm);
  const rotated = new PlatformArchive(store, [current, old]);
  expect(Buffer.concat(records).equals((await read(rotated, id)) as Buffer)).toBe(true);
  const [listed] = await rotated.list();
  expect(listed?.id).toBe(id);
  expectSince(before, listed?.takenAt);
  expect(await read(new PlatformArchive(store, [current]), id)).toBe('SECRET_UNREADABLE');
});

test('reading an archive with a changed byte fails', async () => {
  const archive = new PlatformArchive(store, [current]);
  const id = newId();
  await archive.write(id, stream(), calm);
  const file = path.join(dir, 'platform', id);
  const stored = readFileSync(file);
  for (const spot of [0, 60, 120, stored.indexOf(10), stored.indexOf(10) + 20, stored.length - 1]) {
    const changed = Buffer.from(stored);
    changed[spot] = (changed[spot] ?? 0) ^ 1;
    writeFileSync(file, changed);
    expect(await read(archive, id)).toMatch(/^(BACKUP_CHANGED|SECRET_UNREADABLE)$/);
  }
});
