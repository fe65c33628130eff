/** Tells the pages that a bbolt database uses from its free ones, in one pass. The database is not trusted. */
import { BoltFormatError, decodeMeta, linkedPages, META_BYTES, pagesOf, type BoltMeta } from './bbolt-format';

const MIN_PAGE_BYTES = 1024;
const MAX_PAGE_BYTES = 64 * 1024;

/** @returns whether the byte at an offset belongs to a B+tree node that the root leads to. */
export async function findUsedPages(database: AsyncIterable<Buffer>): Promise<(offset: number) => boolean> {
  const links: Uint32Array[] = [];
  const lengths: number[] = [];
  let meta: BoltMeta | undefined;
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of database) {
    rest = Buffer.concat([rest, chunk]);
    meta ??= rest.length < META_BYTES ? undefined : decodeMeta(rest);
    const pageSize = meta?.pageSize ?? Infinity;
    if (meta !== undefined && (pageSize < MIN_PAGE_BYTES || pageSize > MAX_PAGE_BYTES)) {
      throw new BoltFormatError(`a page size of ${pageSize}`);
    }
    for (; rest.length >= pageSize; rest = rest.subarray(pageSize)) {
      // Free and overflow pages are read as nodes too, but nothing leads to them.
      const page = rest.subarray(0, pageSize);
      links.push(linkedPages(page));
      lengths.push(pagesOf(page));
    }
  }
  if (meta === undefined || links.length === 0) {
    throw new BoltFormatError('no pages');
  }
  const { root, pageSize } = meta;
  const used = markUsed(root, links, lengths);
  return (offset) => used[Math.floor(offset / pageSize)] === 1;
}

function markUsed(root: number, links: readonly Uint32Array[], lengths: readonly number[]): Uint8Array {
  const used = new Uint8Array(links.length);
  const pending = [root];
  for (let page = pending.pop(); page !== undefined; page = pending.pop()) {
    const end = page + (lengths[page] ?? 1);
    for (let id = page; id < end; id += 1) {
      if (used[id] !== 0) {
        throw new BoltFormatError(`page ${id} is used twice, or is out of bounds`);
      }
      used[id] = 1;
    }
    links[page]?.forEach((child) => pending.push(child));
  }
  return used;
}
