/**
 * Encrypts a stream: a marker, a nonce, AES-256-GCM ciphertext and its tag, bound to the backup's name. Decrypted data is
 * unauthenticated until the stream ends.
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { DomainError } from '../../domain/shared/errors';

const MARK = Buffer.from('QBK1');
const NONCE_BYTES = 12;
const HEAD_BYTES = MARK.length + NONCE_BYTES;
const TAG_BYTES = 16;

/** @param key a 32-byte AES key. */
export async function* seal(
  source: AsyncIterable<Uint8Array>,
  key: Uint8Array,
  context: string,
): AsyncGenerator<Uint8Array> {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv('aes-256-gcm', key, nonce).setAAD(Buffer.from(context));
  yield Buffer.concat([MARK, nonce]);
  for await (const chunk of source) {
    yield cipher.update(chunk);
  }
  cipher.final();
  yield cipher.getAuthTag();
}

/** @throws DomainError `refused` BACKUP_CHANGED, at the latest after the last byte. */
export async function* unseal(
  source: AsyncIterable<Uint8Array>,
  key: Uint8Array,
  context: string,
): AsyncGenerator<Uint8Array> {
  let decipher: ReturnType<typeof openWith> | undefined;
  // Buffer the last bytes, which may be the authentication tag.
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of source) {
    rest = rest.length === 0 ? Buffer.from(chunk) : Buffer.concat([rest, chunk]);
    if (decipher === undefined) {
      if (rest.length < HEAD_BYTES) {
        continue;
      }
      decipher = openWith(rest.subarray(0, HEAD_BYTES), key, context);
      rest = rest.subarray(HEAD_BYTES);
    }
    const end = Math.max(0, rest.length - TAG_BYTES);
    yield decipher.update(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  if (decipher === undefined || rest.length < TAG_BYTES) {
    throw changed();
  }
  try {
    decipher.setAuthTag(rest).final();
  } catch (error) {
    throw changed(error);
  }
}

function openWith(head: Buffer, key: Uint8Array, context: string) {
  if (!head.subarray(0, MARK.length).equals(MARK)) {
    throw changed();
  }
  const nonce = head.subarray(MARK.length);
  const options = { authTagLength: TAG_BYTES };
  return createDecipheriv('aes-256-gcm', key, nonce, options).setAAD(Buffer.from(context));
}

export const changed = (cause?: unknown): DomainError =>
  new DomainError('refused', 'BACKUP_CHANGED', 'the stored backup was modified or truncated', {
    cause,
  });
