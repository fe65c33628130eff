/** Reads etcd's small bbolt buckets from a snapshot, which comes from a tenant's machine and is not trusted. */
import {
  BoltFormatError,
  BUCKET_HEADER_BYTES,
  childOffset,
  decodeLeaf,
  decodeMeta,
  isBranch,
  META_BYTES,
  pagesOf,
  type BoltMeta,
  type LeafEntry,
} from './bbolt-format';

/** Both limits are far above what etcd writes. */
const MAX_NODE_BYTES = 256 * 1024;
export const MAX_DEPTH = 3;

export interface ByteSource {
  /** Returns fewer bytes if the snapshot ends first. */
  read(offset: number, length: number): Promise<Buffer>;
}

/** Buffer throws a RangeError for an offset outside of a page. */
export const isFormatError = (error: unknown): error is Error =>
  error instanceof BoltFormatError || (error as Error).name === 'RangeError';

export async function readNode(source: ByteSource, meta: BoltMeta, page: number): Promise<Buffer> {
  const { pageSize, pageCount } = meta;
  const bytes = await source.read(page * pageSize, MAX_NODE_BYTES);
  const pages = pagesOf(bytes);
  if (page + pages > pageCount || pages * pageSize > bytes.length) {
    throw new BoltFormatError(`page ${page} is out of bounds`);
  }
  return bytes.subarray(0, pages * pageSize);
}

/** The only leaf of a bucket, which is either inline or a page of its own. */
export async function readBucketLeaf(
  source: ByteSource,
  meta: BoltMeta,
  { value }: LeafEntry,
): Promise<Buffer> {
  const root = Number(value.readBigUInt64LE());
  return root === 0 ? value.subarray(BUCKET_HEADER_BYTES) : readNode(source, meta, root);
}

/** A value of a top-level bucket. The first meta page of a snapshot is the current one. */
export async function readValue(
  source: ByteSource,
  bucket: string,
  key: string,
): Promise<Buffer | undefined> {
  const meta = decodeMeta(await source.read(0, META_BYTES));
  let node = await readNode(source, meta, meta.root);
  for (let depth = 1; isBranch(node) && depth < MAX_DEPTH; depth += 1) {
    node = await readNode(source, meta, Number(node.readBigUInt64LE(childOffset(node, Buffer.from(bucket)))));
  }
  const entry = entryOf(node, bucket);
  return entry && entryOf(await readBucketLeaf(source, meta, entry), key)?.value;
}

const entryOf = (leaf: Buffer, name: string): LeafEntry | undefined =>
  decodeLeaf(leaf).find(({ key }) => key.toString() === name);
