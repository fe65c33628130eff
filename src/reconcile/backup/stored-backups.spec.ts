/** Both archives on a store that splits and corrupts what it returns. */
import fc from 'fast-check';
import { createHash } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { bytes, chunkSizes, corrupt, edits, FUZZ, outcomeOf, streamOf } from '../../../test/support/fuzz';
import { DomainError } from '../../domain/shared/errors';
import { BackupStore } from '../ports/backup-store';
import { BackupArchive } from './backup-archive';
import { PlatformArchive, type WrapKey } from './platform-archive';
import { seal } from './seal-stream';

class OneObjectStore extends BackupStore {
  object: Buffer = Buffer.alloc(0);
  sizes = [Infinity];
  /** Emits `closed` when a read has ended. */
  readonly reads = new EventEmitter();

  async put(_: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    this.object = await buffer(content);
  }
  async *get(): AsyncIterable<Uint8Array> {
    try {
      yield* streamOf(this.object, this.sizes);
    } finally {
      this.reads.emit('closed');
    }
  }
  list = (): Promise<string[]> => Promise.resolve([]);
  delete = (): Promise<void> => Promise.resolve();
}

const store = new OneObjectStore();
const { signal } = new AbortController();
const name = { clusterId: 'c', id: 'b' };
const key = Buffer.alloc(32, 1);
const etcd = new BackupArchive(store);
/** Remembers the latest backup key instead of wrapping it. */
let platformKey: Uint8Array = key;
const wrap: WrapKey = {
  id: 'key',
  seal: (_, plain) => (platformKey = plain),
  open: () => platformKey,
};
const platform = new PlatformArchive(store, [wrap]);

const snapshots = bytes(512).map((start) => {
  const content = Buffer.concat([start], 512);
  return Buffer.concat([content, createHash('sha256').update(content).digest()]);
});

describe.each([
  {
    kind: 'an etcd backup',
    write: (content: AsyncIterable<Buffer>): Promise<unknown> => etcd.write(name, key, content, signal),
    read: () => etcd.read(name, key),
    sealedAt: () => 0,
    sealAgain: (content: AsyncIterable<Buffer>) => seal(content, key, 'quorate/backup/1/c/b'),
  },
  {
    kind: 'a platform backup',
    write: (content: AsyncIterable<Buffer>): Promise<unknown> => platform.write('b', content, signal),
    read: () => platform.read('b'),
    sealedAt: () => store.object.indexOf(10) + 1,
    sealAgain: (content: AsyncIterable<Buffer>) => seal(content, platformKey, 'quorate/platform/1/b'),
  },
])('$kind', ({ write, read, sealedAt, sealAgain }) => {
  /** Also waits until the store's stream is closed. */
  async function readBack(sizes: number[]): Promise<Buffer | Error> {
    store.sizes = sizes;
    const closed = once(store.reads, 'closed');
    const { items, error } = await outcomeOf(read(), 2000);
    await closed;
    return error ?? Buffer.concat(items);
  }

  test('is read unchanged from any chunks', () =>
    fc.assert(
      fc.asyncProperty(snapshots, chunkSizes, chunkSizes, async (snapshot, written, sizes) => {
        await write(streamOf(snapshot, written));
        expect(snapshot.equals((await readBack(sizes)) as Buffer)).toBe(true);
      }),
      FUZZ,
    ));

  test('is refused if its encrypted part is corrupted, and never read with other content', () =>
    fc.assert(
      fc.asyncProperty(snapshots, edits, chunkSizes, async (snapshot, changes, sizes) => {
        await write(streamOf(snapshot));
        const sealed = store.object.subarray(sealedAt());
        store.object = corrupt(store.object, changes);
        const result = await readBack(sizes);
        const isIntact = store.object.subarray(-sealed.length).equals(sealed);
        expect(result).toEqual(isIntact && Buffer.isBuffer(result) ? snapshot : expect.any(DomainError));
      }),
      FUZZ,
    ));

  test('is refused if its tag is wrong and padding follows the compressed data', async () => {
    const [snapshot = Buffer.alloc(0)] = fc.sample(snapshots, { seed: 1, numRuns: 1 });
    await write(streamOf(snapshot));
    const padded = Buffer.concat([gzipSync(snapshot), Buffer.alloc(1024 * 1024)]);
    const forged = (await buffer(sealAgain(streamOf(padded)))).subarray(0, -1);
    store.object = Buffer.concat([store.object.subarray(0, sealedAt()), forged]);
    expect(await readBack([4096])).toMatchObject({ code: 'BACKUP_CHANGED' });
  });
});
