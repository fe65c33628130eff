/**
 * Talos restores etcd at the revision of the snapshot, so a client that resumes a watch at a later revision silently misses
 * changes. This marks a much higher revision as compacted. etcd continues from there, and such clients have to list again.
 * Changed nodes are appended, as in a bbolt transaction; only the two meta pages are overwritten.
 */
import {
  BoltFormatError,
  BUCKET_HEADER_BYTES,
  childOffset,
  decodeLeaf,
  decodeMeta,
  encodeLeaf,
  isBolt,
  isBranch,
  META_BYTES,
  pagesOf,
  toPages,
  withRoot,
  type BoltMeta,
} from './bbolt-format';
import { isFormatError, MAX_DEPTH, readBucketLeaf, readNode } from './bbolt-reader';
import { SnapshotEditor, type OpenSnapshot, type Rewrite, type SnapshotEdit } from './snapshot-editor';

const META_BUCKET = Buffer.from('meta');
const COMPACTION_KEYS: readonly string[] = ['finishedCompactRev', 'scheduledCompactRev'];
/** Revision increment used if the snapshot's revision is already ahead of the clock. */
const FALLBACK_BUMP = 1_000_000_000n;

export interface PreparedSnapshot {
  readonly snapshot: AsyncIterable<Uint8Array>;
  /** Why the revision of a bbolt database was not bumped. */
  readonly skipped?: string;
}

/**
 * The new revision is `now` in microseconds. No etcd commits a million revisions a second, so this exceeds every revision
 * that clients have seen, even after an earlier restore of the same backup. An unknown format never blocks the restore.
 */
export async function bumpRevision(
  open: OpenSnapshot,
  now: Date,
  rewrite?: Rewrite,
): Promise<PreparedSnapshot> {
  const editor = new SnapshotEditor(open);
  const head = await editor.read(0, META_BYTES);
  if (!isBolt(head)) {
    return { snapshot: open() };
  }
  try {
    return { snapshot: editor.write(await planEdit(editor, head, BigInt(now.getTime()) * 1000n), rewrite) };
  } catch (error) {
    if (!isFormatError(error)) {
      throw error;
    }
    const snapshot = rewrite === undefined ? open() : editor.write(await editor.planNoEdit(), rewrite);
    return { snapshot, skipped: error.message };
  }
}

async function planEdit(editor: SnapshotEditor, first: Buffer, revision: bigint): Promise<SnapshotEdit> {
  const meta = decodeMeta(first);
  const second = await editor.read(meta.pageSize, META_BYTES);
  if (decodeMeta(second).txid >= meta.txid) {
    throw new BoltFormatError('the first meta page is not the current one');
  }
  const tree = new TreeUpdate(editor, meta);
  const root = await tree.updateBucket(meta.root, META_BUCKET, (leaf) => markCompacted(leaf, revision));
  return {
    length: meta.pageCount * meta.pageSize,
    overwrite: [first, second].map((page, id) => ({
      offset: id * meta.pageSize,
      bytes: withRoot(page, root, tree.pageCount),
    })),
    append: tree.appended,
  };
}

function markCompacted(leaf: Buffer, wanted: bigint): Buffer {
  const entries = decodeLeaf(leaf);
  const marks = entries.filter(({ key }) => COMPACTION_KEYS.includes(key.toString()));
  const compacted = marks.map(({ value }) => value.readBigInt64BE()).reduce((a, b) => (a > b ? a : b), 0n);
  // etcd's encoding: main revision, underscore, sub revision.
  const value = Buffer.concat([Buffer.alloc(8), Buffer.from('_'), Buffer.alloc(8)]);
  value.writeBigInt64BE(wanted > compacted ? wanted : compacted + FALLBACK_BUMP);
  return encodeLeaf([
    ...entries.filter((entry) => !marks.includes(entry)),
    ...COMPACTION_KEYS.map((key) => ({ flags: 0, key: Buffer.from(key), value })),
  ]);
}

type LeafChange = (leaf: Buffer) => Buffer;

/** Copy-on-write update of one small top-level bbolt bucket. */
class TreeUpdate {
  readonly appended: Buffer[] = [];
  pageCount: number;

  constructor(
    private readonly editor: SnapshotEditor,
    private readonly meta: BoltMeta,
  ) {
    this.pageCount = meta.pageCount;
  }

  /** Applies `change` to the named bucket. @returns the ID of the page that replaces `page`. */
  async updateBucket(page: number, name: Buffer, change: LeafChange, depth = 1): Promise<number> {
    const node = await readNode(this.editor, this.meta, page);
    if (isBranch(node) && depth < MAX_DEPTH) {
      const at = childOffset(node, name);
      const child = await this.updateBucket(Number(node.readBigUInt64LE(at)), name, change, depth + 1);
      node.writeBigUInt64LE(BigInt(child), at);
      return this.append(node);
    }
    const entries = decodeLeaf(node);
    const bucket = entries.find(({ key }) => key.equals(name));
    if (bucket === undefined) {
      throw new BoltFormatError(`no bucket named ${name.toString()}`);
    }
    const leaf = await readBucketLeaf(this.editor, this.meta, bucket);
    const value = Buffer.from(bucket.value.subarray(0, BUCKET_HEADER_BYTES));
    value.writeBigUInt64LE(BigInt(this.append(change(leaf))));
    return this.append(encodeLeaf(entries.map((entry) => (entry === bucket ? { ...entry, value } : entry))));
  }

  private append(node: Buffer): number {
    const id = this.pageCount;
    const pages = toPages(node, id, this.meta.pageSize);
    this.appended.push(pages);
    this.pageCount += pagesOf(pages);
    return id;
  }
}
