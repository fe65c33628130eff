import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { DomainError } from '../../domain/shared/errors';
import { DirectoryBackupStore } from '../../infrastructure/backup/directory-backup-store';
import { BackupArchive } from './backup-archive';
import { sealChunks } from './seal-chunks';

const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-backup-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const archive = new BackupArchive(new DirectoryBackupStore(dir));
const key = randomBytes(32);
const name = { clusterId: 'c1', id: 'b1' };
const file = path.join(dir, 'c1', 'b1');
const calm = new AbortController().signal;

/** etcd ends a snapshot with the SHA-256 of its content. */
const content = Buffer.concat([randomBytes(512 * 40), Buffer.alloc(512 * 2000, 'kubernetes')]);
const snapshot = Buffer.concat([content, createHash('sha256').update(content).digest()]);

async function* inPartsOf(bytes: Buffer, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) {
    yield bytes.subarray(at, at + size);
  }
}
const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'fine',
    (error: unknown) => (error instanceof DomainError ? error.code : String(error)),
  );
const hashOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
function snapshotOf(bytes: number): Buffer {
  const data = Buffer.concat([Buffer.from('/namespaces/kube-system'), randomBytes(bytes)], bytes);
  return Buffer.concat([data, createHash('sha256').update(data).digest()]);
}

describe.each(['write', 'writeChunked'] as const)('%s', (method) => {
  const write = (bytes: Buffer): Promise<unknown> =>
    archive[method](name, key, inPartsOf(bytes, 32_000), calm);

  test.each([7, 32, 33, 4096, 10_000_000])(
    'a snapshot written in chunks of %i bytes is read back unchanged',
    async (size) => {
      const small = size < 100 ? snapshotOf(512 * 3) : snapshot;
      const stored = await archive[method](name, key, inPartsOf(small, size), calm);
      expect(stored).toMatchObject({ snapshotBytes: small.length, sha256: hashOf(small) });
      expect(readFileSync(file)).toHaveLength(stored.storedBytes);
      const parts: Uint8Array[] = [];
      for await (const part of archive.read(name, key)) {
        parts.push(part);
      }
      expect(Buffer.concat(parts).equals(small)).toBe(true);
    },
  );

  test('a truncated, corrupted, empty or interrupted snapshot is not stored', async () => {
    rmSync(dir, { recursive: true, force: true });
    const changed = Buffer.from(snapshot);
    changed[5000] = (changed[5000] ?? 0) ^ 1;
    const breaking = async function* (): AsyncGenerator<Uint8Array> {
      yield snapshot.subarray(0, 100_000);
      throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'gone');
    };
    expect(await codeOf(write(changed))).toBe('SNAPSHOT_BROKEN');
    expect(await codeOf(write(snapshot.subarray(0, 512 * 9)))).toBe('SNAPSHOT_BROKEN');
    expect(await codeOf(write(Buffer.alloc(0)))).toBe('SNAPSHOT_BROKEN');
    expect(await codeOf(archive[method](name, key, breaking(), calm))).toBe('MACHINE_UNREACHABLE');
    expect(readdirSync(path.dirname(file))).toEqual([]);
  });

  test('verification detects a changed byte or a truncation', async () => {
    await write(snapshot);
    const stored = readFileSync(file);
    const spots = [0, 4, 15, 16, 17, Math.floor(stored.length / 2), stored.length - 17, stored.length - 1];
    for (const spot of spots) {
      const changed = Buffer.from(stored);
      changed[spot] = (changed[spot] ?? 0) ^ 1;
      writeFileSync(file, changed);
      expect(await codeOf(archive.verify(name, key))).toBe('BACKUP_CHANGED');
    }
    for (const length of [0, 10, 20, stored.length - 1]) {
      writeFileSync(file, stored.subarray(0, length));
      expect(await codeOf(archive.verify(name, key))).toBe('BACKUP_CHANGED');
    }
    writeFileSync(file, stored);
    expect(await codeOf(archive.verify(name, key))).toBe('fine');
  });

  test('verification fails with another key, under another name, or after deletion', async () => {
    await write(snapshot);
    expect(await codeOf(archive.verify(name, randomBytes(32)))).toBe('BACKUP_CHANGED');
    writeFileSync(path.join(dir, 'c1', 'b2'), readFileSync(file));
    expect(await codeOf(archive.verify({ ...name, id: 'b2' }, key))).toBe('BACKUP_CHANGED');
    await archive.delete(name);
    await archive.delete(name);
    expect(await codeOf(archive.verify(name, key))).toBe('BACKUP_MISSING');
  });
});

test('a chunked backup is refused at once if it has no Kubernetes data, because nothing unpacks it', async () => {
  const data = Buffer.alloc(512 * 40);
  const empty = Buffer.concat([data, createHash('sha256').update(data).digest()]);
  expect(await codeOf(archive.writeChunked(name, key, inPartsOf(empty, 4096), calm))).toBe('SNAPSHOT_EMPTY');
  expect(await codeOf(archive.verify(name, key))).toBe('BACKUP_MISSING');
});

test('a chunked backup fails if the store returns other bytes, also those of an earlier upload', async () => {
  await archive.writeChunked(name, key, inPartsOf(snapshot, 32_000), calm);
  const earlier = readFileSync(file);
  for (const alter of [() => earlier, (bytes: Buffer) => bytes.subarray(0, -1)]) {
    class AlteringStore extends DirectoryBackupStore {
      override async *get(): AsyncIterable<Uint8Array> {
        yield alter(readFileSync(file));
      }
    }
    const written = new BackupArchive(new AlteringStore(dir)).writeChunked(
      name,
      key,
      inPartsOf(snapshot, 32_000),
      calm,
    );
    expect(await codeOf(written)).toBe('BACKUP_CHANGED');
  }
});

test('authentic chunks that are no Brotli count as damage', async () => {
  for (const content of [
    Buffer.alloc(1000, 0xff),
    brotliCompressSync(snapshot.subarray(0, 9000)).subarray(0, -9),
  ]) {
    const sealed = sealChunks(inPartsOf(content, 1000), key, 'quorate/backup/1/c1/b1', randomBytes(32));
    await new DirectoryBackupStore(dir).put('c1/b1', sealed);
    expect(await codeOf(archive.verify(name, key))).toBe('BACKUP_CHANGED');
  }
});
