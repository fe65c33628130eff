import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { changed, unseal } from './seal-stream';

const CHUNK_BYTES = 256 * 1024;

/**
 * Decrypts and decompresses a stored backup. Trust the data only after the stream ends.
 * @throws DomainError `refused` BACKUP_CHANGED.
 */
export async function* unpackBackup(
  source: AsyncIterable<Uint8Array>,
  key: Uint8Array,
  context: string,
): AsyncGenerator<Uint8Array> {
  const progress = { isAuthenticated: false };
  async function* compressed(): AsyncGenerator<Uint8Array> {
    yield* unseal(source, key, context);
    progress.isAuthenticated = true;
  }
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  // A pipeline error surfaces in the stream read below.
  pipeline(compressed(), gunzip).catch(() => undefined);
  try {
    yield* gunzip as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw isZlibError(error) ? changed(error) : error;
  }
  // gunzip ends without an error if padding follows the data, possibly before the authentication tag has arrived.
  if (!progress.isAuthenticated) {
    throw changed();
  }
}

/** Corrupt data may fail to decompress before its authentication tag is checked. */
const isZlibError = (error: unknown): boolean =>
  String((error as { readonly code?: unknown } | undefined)?.code).startsWith('Z_');
