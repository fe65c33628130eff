/** The parts of bbolt's file format (version 2, little-endian) needed to read and change etcd's database. */

export class BoltFormatError extends Error {}

const PAGE_HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const BRANCH_PAGE = 1;
const LEAF_PAGE = 2;
const BUCKET_ENTRY = 1;
const MAGIC = 0xed0cdaed;
const VERSION = 2;
const NO_FREELIST = 0xffff_ffff_ffff_ffffn;

/** Byte offsets in the page header. */
const PAGE = { id: 0, flags: 8, count: 10, overflow: 12 } as const;
const META = {
  magic: 16,
  version: 20,
  pageSize: 24,
  root: 32,
  freelist: 48,
  pageCount: 56,
  txid: 64,
  checksum: 72,
} as const;
const LEAF = { flags: 0, position: 4, keySize: 8, valueSize: 12 } as const;
const BRANCH = { position: 0, keySize: 4, child: 8 } as const;

export const META_BYTES = 80;
/** A bbolt bucket starts with its root page and a sequence number. Root page 0 means that the page follows inline. */
export const BUCKET_HEADER_BYTES = 16;

export interface BoltMeta {
  readonly pageSize: number;
  readonly root: number;
  readonly pageCount: number;
  readonly txid: bigint;
}

export interface LeafEntry {
  readonly flags: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

export const isBolt = (head: Buffer): boolean =>
  head.length >= META_BYTES && head.readUInt32LE(META.magic) === MAGIC;

export function decodeMeta(page: Buffer): BoltMeta {
  if (page.readUInt32LE(META.version) !== VERSION || page.readBigUInt64LE(META.checksum) !== checksum(page)) {
    throw new BoltFormatError('unknown version or checksum of a meta page');
  }
  return {
    pageSize: page.readUInt32LE(META.pageSize),
    root: Number(page.readBigUInt64LE(META.root)),
    pageCount: Number(page.readBigUInt64LE(META.pageCount)),
    txid: page.readBigUInt64LE(META.txid),
  };
}

/**
 * Writes a new root into a meta page and drops the freelist. bbolt then treats unreachable pages as free, as etcd
 * expects on Linux.
 */
export function withRoot(original: Buffer, root: number, pageCount: number): Buffer {
  const page = Buffer.from(original);
  page.writeBigUInt64LE(BigInt(root), META.root);
  page.writeBigUInt64LE(NO_FREELIST, META.freelist);
  page.writeBigUInt64LE(BigInt(pageCount), META.pageCount);
  page.writeBigUInt64LE(checksum(page), META.checksum);
  return page;
}

/** The checksum of a meta page: 64-bit FNV-1a. */
const checksum = (page: Buffer): bigint =>
  page
    .subarray(META.magic, META.checksum)
    .reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n);

export const isBranch = (node: Buffer): boolean => node.readUInt16LE(PAGE.flags) === BRANCH_PAGE;

/** The page count of a B+tree node. A large one continues on overflow pages. */
export const pagesOf = (node: Buffer): number => 1 + node.readUInt32LE(PAGE.overflow);

/** Pads a B+tree node to whole pages and sets its page ID. */
export function toPages(node: Buffer, id: number, pageSize: number): Buffer {
  const count = Math.ceil(node.length / pageSize);
  const pages = Buffer.concat([node], count * pageSize);
  pages.writeBigUInt64LE(BigInt(id), PAGE.id);
  pages.writeUInt32LE(count - 1, PAGE.overflow);
  return pages;
}

/** The byte offset, in a branch node, of the page number of the child that would hold `key`. */
export function childOffset(node: Buffer, key: Buffer): number {
  const firstKey = (at: number): Buffer =>
    slice(node, at + node.readUInt32LE(at + BRANCH.position), node.readUInt32LE(at + BRANCH.keySize));
  return (
    (elementOffsets(node).findLast((at) => firstKey(at).compare(key) <= 0) ?? PAGE_HEADER_BYTES) +
    BRANCH.child
  );
}

/** The children of a branch node, or the roots of the buckets in a leaf. Any bytes give a bounded result. */
export function linkedPages(page: Buffer): Uint32Array {
  const end = Math.min(page.length, PAGE_HEADER_BYTES + page.readUInt16LE(PAGE.count) * ELEMENT_BYTES);
  const links: number[] = [];
  for (let at = PAGE_HEADER_BYTES; at + ELEMENT_BYTES <= end; at += ELEMENT_BYTES) {
    const valueAt = at + page.readUInt32LE(at + LEAF.position) + page.readUInt32LE(at + LEAF.keySize);
    if (isBranch(page)) {
      links.push(page.readUInt32LE(at + BRANCH.child));
    } else if (page.readUInt32LE(at + LEAF.flags) === BUCKET_ENTRY && valueAt + 4 <= page.length) {
      links.push(page.readUInt32LE(valueAt));
    }
  }
  return Uint32Array.from(links.filter((id) => id !== 0));
}

export function decodeLeaf(node: Buffer): LeafEntry[] {
  if (node.readUInt16LE(PAGE.flags) !== LEAF_PAGE) {
    throw new BoltFormatError('expected a leaf page');
  }
  return elementOffsets(node).map((at) => {
    const start = at + node.readUInt32LE(at + LEAF.position);
    const key = slice(node, start, node.readUInt32LE(at + LEAF.keySize));
    const value = slice(node, start + key.length, node.readUInt32LE(at + LEAF.valueSize));
    return { flags: node.readUInt32LE(at + LEAF.flags), key, value };
  });
}

export function encodeLeaf(entries: readonly LeafEntry[]): Buffer {
  const sorted = [...entries].sort((a, b) => a.key.compare(b.key));
  const head = Buffer.alloc(PAGE_HEADER_BYTES + sorted.length * ELEMENT_BYTES);
  head.writeUInt16LE(LEAF_PAGE, PAGE.flags);
  head.writeUInt16LE(sorted.length, PAGE.count);
  let start = head.length;
  sorted.forEach(({ flags, key, value }, index) => {
    const at = PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
    head.writeUInt32LE(flags, at + LEAF.flags);
    head.writeUInt32LE(start - at, at + LEAF.position);
    head.writeUInt32LE(key.length, at + LEAF.keySize);
    head.writeUInt32LE(value.length, at + LEAF.valueSize);
    start += key.length + value.length;
  });
  return Buffer.concat([head, ...sorted.flatMap(({ key, value }) => [key, value])]);
}

/** Limits the entries of a forged B+tree node. etcd has only about a dozen buckets and fewer meta keys. */
const MAX_ELEMENTS = 64;

function elementOffsets(node: Buffer): number[] {
  const length = node.readUInt16LE(PAGE.count);
  if (length > MAX_ELEMENTS) {
    throw new BoltFormatError('too many elements in a page');
  }
  return Array.from({ length }, (_, index) => PAGE_HEADER_BYTES + index * ELEMENT_BYTES);
}

function slice(node: Buffer, start: number, length: number): Buffer {
  if (start + length > node.length) {
    throw new BoltFormatError('an element exceeds its page');
  }
  return node.subarray(start, start + length);
}
