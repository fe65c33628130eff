/** Streams a backup to and from its store in constant memory, with hash check, compression and encryption. */
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import type { BackupStore } from '../ports/backup-store';
import { checkSnapshot, type SeenSnapshot } from './check-snapshot';
import { requireKubernetesData } from './require-kubernetes-data';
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

  /** Stores a snapshot atomically: a corrupt or truncated one is not stored. */
  async write(
    name: BackupName,
    key: Uint8Array,
    snapshot: Bytes,
    signal: AbortSignal,
  ): Promise<StoredSnapshot> {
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
      (source: Bytes) => gather(checkSnapshot(source, seen)),
      // The fastest gzip level gives two thirds of the best compression in a fifth of the time.
      createGzip({ level: constants.Z_BEST_SPEED, chunkSize: PART_BYTES }),
      (source: Bytes) => seal(source, key, contextOf(name)),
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
