/**
 * Replaces a newly bootstrapped member's data with a snapshot, like `etcdctl snapshot restore`. Works for etcd 3.4 and 3.5,
 * which keep membership in the log. It resets the applied index, or etcd would skip the next writes.
 */
import { copyFileSync, existsSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import path from 'node:path';

const HASH_BYTES = 32;
const META_PAGE_BYTES = 4096;
const MAGIC = 0xed0cdaed;
const HEADER = 16;
const ELEMENT = 16;
const LEAF = 2;

export async function replaceData(dataDir: string, snapshotFile: string): Promise<void> {
  const db = path.join(dataDir, 'member', 'snap', 'db');
  if (!existsSync(db)) {
    throw new Error('the etcd database file is missing');
  }
  copyFileSync(snapshotFile, db);
  const file = await open(db, 'r+');
  try {
    await file.truncate((await file.stat()).size - HASH_BYTES);
    await resetAppliedIndex(file);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function resetAppliedIndex(file: FileHandle): Promise<void> {
  const { root, pageSize } = await newestRoot(file);
  const meta = elementsOf(await readPage(file, root, pageSize)).find(({ key }) => key === 'meta');
  if (meta === undefined) {
    throw new Error('the snapshot has no etcd data');
  }
  // A small bucket is stored inline in its parent's page, after its header.
  const child = Number(meta.value.readBigUInt64LE(0));
  const at = child === 0 ? root * pageSize + meta.offset + HEADER : child * pageSize;
  const page = child === 0 ? meta.value.subarray(HEADER) : await readPage(file, child, pageSize);
  for (const { key, value, offset } of elementsOf(page)) {
    if (key === 'consistent_index' || key === 'term') {
      await file.write(Buffer.alloc(value.length), 0, value.length, at + offset);
    }
  }
}

/** bbolt alternates two meta pages. The one with the later transaction is current. */
async function newestRoot(file: FileHandle): Promise<{ root: number; pageSize: number }> {
  const first = await read(file, 0, META_PAGE_BYTES);
  const pageSize = first.readUInt32LE(HEADER + 8);
  const metas = [first, await read(file, pageSize, META_PAGE_BYTES)]
    .filter((page) => page.readUInt32LE(HEADER) === MAGIC)
    .map((page) => ({
      root: Number(page.readBigUInt64LE(HEADER + 16)),
      transaction: page.readBigUInt64LE(HEADER + 48),
    }))
    .sort((a, b) => (a.transaction > b.transaction ? -1 : 1));
  const [newest] = metas;
  if (newest === undefined) {
    throw new Error('the snapshot is not an etcd database');
  }
  return { root: newest.root, pageSize };
}

async function readPage(file: FileHandle, id: number, pageSize: number): Promise<Buffer> {
  const first = await read(file, id * pageSize, pageSize);
  const overflow = first.readUInt32LE(12);
  return overflow === 0 ? first : read(file, id * pageSize, pageSize * (overflow + 1));
}

async function read(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
  if (bytesRead < length) {
    throw new Error('the snapshot is truncated');
  }
  return buffer;
}

interface Element {
  readonly key: string;
  readonly value: Buffer;
  readonly offset: number;
}

function elementsOf(page: Buffer): Element[] {
  if ((page.readUInt16LE(8) & LEAF) === 0) {
    throw new Error('expected a leaf page in the snapshot');
  }
  return Array.from({ length: page.readUInt16LE(10) }, (_, index) => {
    const element = HEADER + index * ELEMENT;
    const start = element + page.readUInt32LE(element + 4);
    const offset = start + page.readUInt32LE(element + 8);
    const value = page.subarray(offset, offset + page.readUInt32LE(element + 12));
    return { key: page.toString('latin1', start, offset), value, offset };
  });
}
