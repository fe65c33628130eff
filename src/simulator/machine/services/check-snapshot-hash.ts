/** Verifies the SHA-256 at the end of a snapshot. etcd refuses a modified or truncated one. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { status } from '@grpc/grpc-js';
import { TalosError } from '../api/talos-error';

const HASH_BYTES = 32;
const BLOCK = 512;

export async function checkSnapshotHash(file: string): Promise<void> {
  const { size } = await stat(file);
  if (size <= HASH_BYTES || size % BLOCK !== HASH_BYTES) {
    throw new TalosError(status.UNKNOWN, 'snapshot missing hash but --skip-hash-check=false');
  }
  const hash = createHash('sha256');
  await pipeline(createReadStream(file, { end: size - HASH_BYTES - 1 }), hash);
  const stored = Buffer.alloc(HASH_BYTES);
  const handle = await open(file);
  await handle.read(stored, 0, HASH_BYTES, size - HASH_BYTES).finally(() => handle.close());
  const found = hash.digest('hex');
  if (found !== stored.toString('hex')) {
    throw new TalosError(status.UNKNOWN, `expected sha256 ${stored.toString('hex')}, got ${found}`);
  }
}
