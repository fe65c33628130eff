/**
 * Stores backups of the platform database, its journal records or its audit ranges. Each is compressed and encrypted with its own key,
 * which SECRETS_KEY wraps. It names SECRETS_KEY by ID but never contains it.
 */
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { damageOf } from '../../domain/backups/evaluate-damage';
import { DomainError } from '../../domain/shared/errors';
import type { BackupStore } from '../ports/backup-store';
import { changed, seal } from './seal-stream';
import { rejoin, takeHead, unpackBackup } from './unpack-backup';

export interface WrapKey {
  readonly id: string;
  seal(name: string, plain: Uint8Array): Uint8Array;
  /** @throws DomainError `refused` when `keyId` is another key, or the content was changed. */
  open(name: string, keyId: string, envelope: Uint8Array): Uint8Array;
}

export interface PlatformBackup {
  readonly id: string;
  readonly takenAt: Date;
}

/** A file's authenticated content, or a sentence about why it cannot be read. */
export type WholeFile = { readonly name: string; readonly content: Uint8Array } | { readonly gap: string };

type Folder = 'platform' | 'journal' | 'journal-markers' | 'audit';
type Bytes = AsyncIterable<Uint8Array>;

/** The plaintext first line of a stored backup. The rest is encrypted. */
interface Cover {
  readonly quorate: 'platform-backup-1';
  readonly keyId: string;
  /** The wrapped backup key, in base64. */
  readonly key: string;
}

const COVER_LIMIT = 4096;
const LINE_FEED = 10;

/** Backup IDs are UUIDv7, which begin with a timestamp. */
export const timeOf = (id: string): Date => new Date(parseInt(id.replace('-', '').slice(0, 12), 16));

export class PlatformArchive {
  constructor(
    private readonly store: BackupStore,
    /** The first key encrypts; all keys can decrypt. */
    private readonly keys: readonly [WrapKey, ...WrapKey[]],
    private readonly folder: Folder = 'platform',
  ) {}

  /** The IDs of the keys, starting with the one that encrypts. */
  get keyIds(): readonly string[] {
    return this.keys.map(({ id }) => id);
  }

  /** Another folder of the same store. */
  in(folder: Folder): PlatformArchive {
    return new PlatformArchive(this.store, this.keys, folder);
  }

  async write(id: string, records: Bytes, signal: AbortSignal): Promise<void> {
    const [wrap] = this.keys;
    const key = randomBytes(32);
    const context = this.contextOf(id);
    const cover: Cover = {
      quorate: 'platform-backup-1',
      keyId: wrap.id,
      key: Buffer.from(wrap.seal(context, key)).toString('base64'),
    };
    let stored: Promise<void> = Promise.resolve();
    await pipeline(
      records,
      createGzip(),
      async function* (source: Bytes): Bytes {
        yield Buffer.from(`${JSON.stringify(cover)}\n`);
        yield* seal(source, key, context);
      },
      (source: Bytes) => (stored = this.store.put(`${this.folder}/${id}`, source)),
      { signal },
    ).finally(() => stored.catch(() => undefined));
  }

  /**
   * Trust the data only after the stream ends.
   * @throws DomainError `refused` if it was modified or its key is unknown.
   */
  async *read(id: string): AsyncGenerator<Uint8Array> {
    const source = this.open(id);
    try {
      const { cover, rest } = await takeCover(source);
      const wrap = this.keys.find((key) => key.id === cover.keyId) ?? this.keys[0];
      const key = wrap.open(this.contextOf(id), cover.keyId, Buffer.from(cover.key, 'base64'));
      yield* unpackBackup(rejoin(rest, source), key, this.contextOf(id));
    } finally {
      // Not awaited, because a stalled store closes only after its pending read.
      source.return?.().catch(() => undefined);
    }
  }

  /** An outage of the store is thrown, because it is no gap. */
  async readWhole(id: string): Promise<WholeFile> {
    const name = `${this.folder}/${id}`;
    try {
      return { name, content: await buffer(this.read(id)) };
    } catch (error) {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      return { gap: `${name} cannot be read: ${damageOf(error) ?? error.message}` };
    }
  }

  /** The ID of the key that a file needs, which may be unknown here. */
  async keyIdOf(id: string): Promise<string> {
    const source = this.open(id);
    return (await takeCover(source).finally(() => source.return?.())).cover.keyId;
  }

  /** Checks a backup by reading it to the end. */
  async verify(id: string, signal?: AbortSignal): Promise<void> {
    for await (const _ of this.read(id)) {
      // Read to the end and discard the data.
      signal?.throwIfAborted();
    }
  }

  /** Lists the backups, newest first. */
  async list(): Promise<PlatformBackup[]> {
    return (await this.ids()).reverse().map((id) => ({ id, takenAt: timeOf(id) }));
  }

  /** Lists the IDs in ascending order. */
  ids(): Promise<string[]> {
    return this.store.list(this.folder);
  }

  delete(id: string): Promise<void> {
    return this.store.delete(`${this.folder}/${id}`);
  }

  private open(id: string): AsyncIterator<Uint8Array> {
    return this.store.get(`${this.folder}/${id}`)[Symbol.asyncIterator]();
  }

  private contextOf(id: string): string {
    return `quorate/${this.folder}/1/${id}`;
  }
}

async function takeCover(
  source: AsyncIterator<Uint8Array>,
): Promise<{ readonly cover: Cover; readonly rest: Uint8Array }> {
  const head = await takeHead(source, (read) => read.includes(LINE_FEED) || read.length >= COVER_LIMIT);
  const end = head.indexOf(LINE_FEED);
  const cover = parseCover(head.subarray(0, end).toString('utf8'));
  if (typeof cover.keyId !== 'string' || typeof cover.key !== 'string') {
    throw changed();
  }
  return {
    cover: { quorate: 'platform-backup-1', keyId: cover.keyId, key: cover.key },
    rest: head.subarray(end + 1),
  };
}

function parseCover(line: string): Partial<Cover> {
  try {
    return (JSON.parse(line) ?? {}) as Partial<Cover>;
  } catch (error) {
    throw changed(error);
  }
}
