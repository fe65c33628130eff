/** Edits a snapshot that can only be streamed from its start, in bounded memory and without a temporary file. */
import { createHash } from 'node:crypto';
import { HASH_BYTES } from './check-snapshot';
import { changed } from './seal-stream';

/** Every call streams the snapshot again. The stream throws, at the latest at its end, if the backup was changed. */
export type OpenSnapshot = () => AsyncIterable<Uint8Array>;

/** Changes bytes of the database as they pass, and keeps its length. */
export type Rewrite = (database: AsyncIterable<Buffer>) => AsyncIterable<Buffer>;

interface Range {
  readonly offset: number;
  readonly bytes: Buffer;
}

export interface SnapshotEdit {
  /** The size of the original database, without its hash. */
  readonly length: number;
  readonly overwrite: readonly Range[];
  readonly append: readonly Buffer[];
}

export class SnapshotEditor {
  /** Partial reads are unauthenticated, so `write` compares them with the full, authenticated stream. */
  private readonly reads: Range[] = [];

  constructor(private readonly open: OpenSnapshot) {}

  /** Reads a byte range; fewer bytes if the snapshot ends first. */
  async read(offset: number, length: number): Promise<Buffer> {
    const range = { offset, bytes: Buffer.alloc(length) };
    let position = 0;
    for await (const chunk of this.open()) {
      const [inChunk, inRange] = overlap(chunk, position, range);
      inRange.set(inChunk);
      position += chunk.length;
      if (position >= offset + length) {
        break;
      }
    }
    const bytes = range.bytes.subarray(0, Math.max(0, position - offset));
    this.reads.push({ offset, bytes });
    return Buffer.from(bytes);
  }

  /** An edit that needs no knowledge of the database's layout. */
  async planNoEdit(): Promise<SnapshotEdit> {
    let length = -HASH_BYTES;
    for await (const chunk of this.open()) {
      length += chunk.length;
    }
    return { length, overwrite: [], append: [] };
  }

  /** The new hash follows only after all of the original was verified, so etcd rejects an interrupted upload. */
  async *write(edit: SnapshotEdit, rewrite: Rewrite = (database) => database): AsyncGenerator<Uint8Array> {
    const hash = createHash('sha256');
    for await (const chunk of rewrite(this.overwritten(edit))) {
      hash.update(chunk);
      yield chunk;
    }
    const appended = Buffer.concat(edit.append);
    yield Buffer.concat([appended, hash.update(appended).digest()]);
  }

  private async *overwritten({ length, overwrite }: SnapshotEdit): AsyncGenerator<Buffer> {
    let position = 0;
    for await (const chunk of this.open()) {
      if (this.reads.some((range) => Buffer.compare(...overlap(chunk, position, range)) !== 0)) {
        throw changed();
      }
      const edited = Buffer.from(chunk.subarray(0, Math.max(0, length - position)));
      for (const range of overwrite) {
        const [inChunk, inRange] = overlap(edited, position, range);
        inChunk.set(inRange);
      }
      position += chunk.length;
      yield edited;
    }
    if (position < length) {
      throw changed();
    }
  }
}

/** Views of the bytes that a chunk at `position` shares with a range. */
function overlap(chunk: Uint8Array, position: number, { offset, bytes }: Range): [Uint8Array, Uint8Array] {
  const start = Math.max(position, offset);
  const end = Math.max(start, Math.min(position + chunk.length, offset + bytes.length));
  return [chunk.subarray(start - position, end - position), bytes.subarray(start - offset, end - offset)];
}
