/** Verifies a snapshot while streaming it. Its last 32 bytes are the SHA-256 of the rest. */
import { createHash } from 'node:crypto';
import { DomainError } from '../../domain/shared/errors';

export const HASH_BYTES = 32;
/** etcd's file consists of whole blocks, followed by the hash. */
const BLOCK = 512;

export interface SeenSnapshot {
  bytes: number;
  /** Hex hash of the whole snapshot; empty until the end. */
  sha256: string;
}

/** @throws DomainError `refused` SNAPSHOT_BROKEN after the last byte. */
export async function* checkSnapshot(
  source: AsyncIterable<Uint8Array>,
  seen: SeenSnapshot,
): AsyncGenerator<Uint8Array> {
  const content = createHash('sha256');
  let tail: Buffer = Buffer.alloc(0);
  for await (const chunk of source) {
    seen.bytes += chunk.length;
    if (chunk.length < HASH_BYTES) {
      const joined = Buffer.concat([tail, chunk]);
      const end = Math.max(0, joined.length - HASH_BYTES);
      content.update(joined.subarray(0, end));
      tail = joined.subarray(end);
    } else {
      content.update(tail);
      content.update(chunk.subarray(0, chunk.length - HASH_BYTES));
      tail = Buffer.from(chunk.subarray(chunk.length - HASH_BYTES));
    }
    yield chunk;
  }
  if (seen.bytes <= HASH_BYTES || seen.bytes % BLOCK !== HASH_BYTES) {
    throw broken(`truncated after ${seen.bytes} bytes`);
  }
  // Continue from the content's hash state, to avoid hashing twice.
  const whole = content.copy().update(tail);
  if (!content.digest().equals(tail)) {
    throw broken('its hash does not match its content');
  }
  seen.sha256 = whole.digest('hex');
}

const broken = (why: string): DomainError =>
  new DomainError('refused', 'SNAPSHOT_BROKEN', `the etcd snapshot is corrupt: ${why}`);
