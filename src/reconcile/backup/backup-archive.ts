/** Streams a backup to and from its store in constant memory, with hash check, compression and encryption. */
import { randomBytes } from 'node:crypto';
import type { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createBrotliCompress, createGzip } from 'node:zlib';
import type { BackupStore } from '../ports/backup-store';
import { checkSnapshot, type SeenSnapshot } from './check-snapshot';
import { requireKubernetesData } from './require-kubernetes-data';
import { SALT_BYTES, sealChunks, unsealChunks } from './seal-chunks';
import { seal } from './seal-stream';
import { unpackBackup } from './unpack-backup';

export interface BackupName {
  readonly clusterId: string;
  readonly id: string;
}

export interface StoredSnapshot {
  readonly snapshotBytes: number;
  readonly storedBytes: number;
  readonly sha256: string;
}

type Bytes = AsyncIterable<Uint8Array>;

interface Packing {
  readonly check?: (snapshot: Bytes) => Bytes;
  readonly compressor: Transform;
  readonly seal: (compressed: Bytes) => Bytes;
}

const pathOf = ({ clusterId, id }: BackupName): string => `${clusterId}/${id}`;
const contextOf = (name: BackupName): string => `quorate/backup/1/${pathOf(name)}`;

/** Machines send small chunks. They are merged, because each costs a trip to the compression thread. */
const PART_BYTES = 256 * 1024;

async function* gather(source: Bytes): Bytes {
  let parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of source) {
    parts.push(part);
    bytes += part.length;
    if (bytes >= PART_BYTES) {
      yield Buffer.concat(parts);
      parts = [];
      bytes = 0;
    }
  }
  yield Buffer.concat(parts);
}

export class BackupArchive {
  constructor(private readonly store: BackupStore) {}

  /** Stores a snapshot atomically, with gzip: a corrupt or truncated one is not stored. */
  write(name: BackupName, key: Uint8Array, snapshot: Bytes, signal: AbortSignal): Promise<StoredSnapshot> {
    // The fastest gzip level gives two thirds of the best compression in a fifth of the time.
    const compressor = createGzip({ level: constants.Z_BEST_SPEED, chunkSize: PART_BYTES });
    return this.put(name, snapshot, signal, {
      compressor,
      seal: (source) => seal(source, key, contextOf(name)),
    });
  }

  /**
   * Stores a snapshot with Brotli in authenticated chunks, and authenticates the stored bytes without unpacking them. That
   * takes a third of the CPU of `write` and `verify`, but only a later read would reveal a faulty compressor.
   */
  async writeChunked(
    name: BackupName,
    key: Uint8Array,
    snapshot: Bytes,
    signal: AbortSignal,
    countReadBack: (stored: Bytes) => Bytes = (stored) => stored,
  ): Promise<StoredSnapshot> {
    const salt = randomBytes(SALT_BYTES);
    const params = { [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MIN_QUALITY };
    const stored = await this.put(name, snapshot, signal, {
      check: requireKubernetesData,
      compressor: createBrotliCompress({ params, chunkSize: PART_BYTES }),
      seal: (source) => sealChunks(source, key, contextOf(name), salt),
    });
    const readBack = countReadBack(this.store.get(pathOf(name)));
    for await (const _ of unsealChunks(readBack, key, contextOf(name), salt)) {
      signal.throwIfAborted();
    }
    return stored;
  }

  /** Whether the backup would go to the platform's store, and not to a tenant's bucket. */
  goesToPlatform(name: BackupName): Promise<boolean> {
    return this.store.goesToPlatform(pathOf(name));
  }

  private async put(
    name: BackupName,
    snapshot: Bytes,
    signal: AbortSignal,
    packing: Packing,
  ): Promise<StoredSnapshot> {
    const { check = (source): Bytes => source } = packing;
    const seen: SeenSnapshot = { bytes: 0, sha256: '' };
    let storedBytes = 0;
    const counted = async function* (source: Bytes): Bytes {
      for await (const chunk of source) {
        storedBytes += chunk.length;
        yield chunk;
      }
    };
    let stored: Promise<void> = Promise.resolve();
    await pipeline(
      snapshot,
      (source: Bytes) => check(checkSnapshot(gather(source), seen)),
      packing.compressor,
      packing.seal,
      counted,
      (source: Bytes) => (stored = this.store.put(pathOf(name), source)),
      { signal },
      // Wait for the store's cleanup even if the source failed.
    ).finally(() => stored.catch(() => undefined));
    return { snapshotBytes: seen.bytes, storedBytes, sha256: seen.sha256 };
  }

  /**
   * Streams the raw snapshot. Trust it only after the stream ends.
   * @throws DomainError `refused` if it was modified.
   */
  async *read(
    name: BackupName,
    key: Uint8Array,
    seen: SeenSnapshot = { bytes: 0, sha256: '' },
  ): AsyncGenerator<Uint8Array> {
    yield* checkSnapshot(unpackBackup(this.store.get(pathOf(name)), key, contextOf(name)), seen);
  }

  /** Reads the whole backup and checks that it holds Kubernetes data. @returns its hash. */
  async verify(
    name: BackupName,
    key: Uint8Array,
    signal?: AbortSignal,
    seen: SeenSnapshot = { bytes: 0, sha256: '' },
  ): Promise<string> {
    for await (const _ of requireKubernetesData(this.read(name, key, seen))) {
      // Read to the end and discard the data.
      signal?.throwIfAborted();
    }
    return seen.sha256;
  }

  delete(name: BackupName): Promise<void> {
    return this.store.delete(pathOf(name));
  }
}
