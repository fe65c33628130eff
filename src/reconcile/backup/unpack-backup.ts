import type { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createBrotliDecompress, createGunzip } from 'node:zlib';
import { CHUNKS_MARK, unsealChunks } from './seal-chunks';
import { changed, unseal } from './seal-stream';

const OUTPUT = { chunkSize: 256 * 1024 };

type Bytes = AsyncIterable<Uint8Array>;

/**
 * Decrypts and decompresses a stored backup of either format. Trust the data only after the stream ends.
 * @throws DomainError `refused` BACKUP_CHANGED.
 */
export async function* unpackBackup(
  source: Bytes,
  key: Uint8Array,
  context: string,
): AsyncGenerator<Uint8Array> {
  const parts = source[Symbol.asyncIterator]();
  try {
    const head = await takeHead(parts, ({ length }) => length >= CHUNKS_MARK.length);
    const whole = rejoin(head, parts);
    // Node 20's Brotli decoder has a flaw, so it gets only bytes that are already authenticated.
    yield* head.subarray(0, CHUNKS_MARK.length).equals(CHUNKS_MARK)
      ? decompress(unsealChunks(whole, key, context), createBrotliDecompress(OUTPUT))
      : decompress(unseal(whole, key, context), createGunzip(OUTPUT));
  } finally {
    // Not awaited, because a stalled store closes only after its pending read.
    parts.return?.().catch(() => undefined);
  }
}

/** Reads until there is enough, or the source has ended. */
export async function takeHead(
  source: AsyncIterator<Uint8Array>,
  isEnough: (head: Buffer) => boolean,
): Promise<Buffer> {
  let head = Buffer.alloc(0);
  while (!isEnough(head)) {
    const next = await source.next();
    if (next.done === true) {
      break;
    }
    head = Buffer.concat([head, next.value]);
  }
  return head;
}

export async function* rejoin(head: Uint8Array, rest: AsyncIterator<Uint8Array>): Bytes {
  yield head;
  yield* { [Symbol.asyncIterator]: () => rest };
}

async function* decompress(unsealed: Bytes, decoder: Transform): Bytes {
  const progress = { isAuthenticated: false };
  async function* compressed(): Bytes {
    yield* unsealed;
    progress.isAuthenticated = true;
  }
  // A pipeline error surfaces in the stream read below.
  pipeline(compressed(), decoder).catch(() => undefined);
  try {
    yield* decoder as Bytes;
  } catch (error) {
    throw isDecoderError(error) ? changed(error) : error;
  }
  // A decoder ends without an error if padding follows the data, possibly before the last tag has arrived.
  if (!progress.isAuthenticated) {
    throw changed();
  }
}

/** Corrupt gzip data may fail to decompress before its authentication tag is checked. */
const isDecoderError = (error: unknown): boolean =>
  /^(Z_|ERR_\w*ERROR_FORMAT_)/.test(String((error as { readonly code?: unknown } | undefined)?.code));
