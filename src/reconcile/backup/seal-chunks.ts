/**
 * Encrypts a stream in chunks that are authenticated one by one, so that no forged byte reaches a reader. A marker and a
 * salt come first, and the salt gives each backup a key of its own. Each chunk is AES-256-GCM ciphertext and its tag, with
 * its number and an end mark as the nonce. Only the last chunk is shorter than the others, and it may be empty.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import { changed } from './seal-stream';

export const CHUNKS_MARK = Buffer.from('QBK2');
export const SALT_BYTES = 32;
export const CHUNK_BYTES = 256 * 1024;
const TAG_BYTES = 16;

type Bytes = AsyncIterable<Uint8Array>;

const keyOf = (key: Uint8Array, salt: Uint8Array, context: string): Buffer =>
  Buffer.from(hkdfSync('sha256', key, salt, context, 32));

function nonceOf(number: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(number, 7);
  nonce.writeUInt8(isLast ? 1 : 0, 11);
  return nonce;
}

/** Cuts a stream into one piece of `firstSize` bytes and pieces of `size`. The last is always shorter than it should be. */
async function* cut(source: Bytes, firstSize: number, size: number): AsyncGenerator<Buffer> {
  let piece = Buffer.allocUnsafe(firstSize);
  let filled = 0;
  for await (const part of source) {
    for (let at = 0; at < part.length;) {
      const taken = part.subarray(at, at + piece.length - filled);
      piece.set(taken, filled);
      filled += taken.length;
      at += taken.length;
      if (filled === piece.length) {
        yield piece;
        piece = Buffer.allocUnsafe(size);
        filled = 0;
      }
    }
  }
  yield piece.subarray(0, filled);
}

/** @param salt random bytes that no other backup uses. */
export async function* sealChunks(source: Bytes, key: Uint8Array, context: string, salt: Uint8Array): Bytes {
  const own = keyOf(key, salt, context);
  yield Buffer.concat([CHUNKS_MARK, salt]);
  let number = 0;
  for await (const chunk of cut(source, CHUNK_BYTES, CHUNK_BYTES)) {
    const cipher = createCipheriv('aes-256-gcm', own, nonceOf(number, chunk.length < CHUNK_BYTES));
    yield cipher.update(chunk);
    cipher.final();
    yield cipher.getAuthTag();
    number += 1;
  }
}

/**
 * Yields each chunk once it is authenticated.
 * @param salt if given, no other backup of the same name is accepted.
 * @throws DomainError `refused` BACKUP_CHANGED, also if the end is missing.
 */
export async function* unsealChunks(
  source: Bytes,
  key: Uint8Array,
  context: string,
  salt?: Uint8Array,
): Bytes {
  let own: Buffer | undefined;
  let number = 0;
  for await (const piece of cut(source, CHUNKS_MARK.length + SALT_BYTES, CHUNK_BYTES + TAG_BYTES)) {
    if (own === undefined) {
      own = keyOf(key, saltOf(piece, salt), context);
    } else {
      yield open(piece, own, number);
      number += 1;
    }
  }
}

function saltOf(head: Buffer, expected: Uint8Array | undefined): Buffer {
  const salt = head.subarray(CHUNKS_MARK.length);
  const isMarked = head.subarray(0, CHUNKS_MARK.length).equals(CHUNKS_MARK);
  if (!isMarked || salt.length < SALT_BYTES || !salt.equals(expected ?? salt)) {
    throw changed();
  }
  return salt;
}

function open(piece: Buffer, key: Buffer, number: number): Buffer {
  const sealed = piece.subarray(0, -TAG_BYTES);
  const nonce = nonceOf(number, sealed.length < CHUNK_BYTES);
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: TAG_BYTES });
    const chunk = decipher.setAuthTag(piece.subarray(-TAG_BYTES)).update(sealed);
    decipher.final();
    return chunk;
  } catch (error) {
    throw changed(error);
  }
}
